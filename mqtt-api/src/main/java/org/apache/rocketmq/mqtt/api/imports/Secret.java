// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

/** A hash in a format of the file of users, or a password in clear text. */
public record Secret(String text, boolean isHash) {

    /** Of a user that is not imported, although its rules are. No gateway takes it. */
    public static final Secret UNKNOWN = new Secret("unknown", true);

    public Secret {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("no password (expected: a password or its hash)");
        }
    }

    @Override
    public String toString() {
        return "(secret)";
    }
}
