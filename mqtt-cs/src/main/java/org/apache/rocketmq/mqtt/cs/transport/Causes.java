// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

/** Describes errors of TLS libraries, whose own message often says only that something has failed. */
final class Causes {

    private static final int MAX_CAUSES = 8;

    private Causes() {}

    /** The messages of an error and of its causes, each once. */
    static String of(Throwable error) {
        StringBuilder text = new StringBuilder();
        Throwable each = error;
        for (int i = 0; each != null && i < MAX_CAUSES; i++, each = each.getCause()) {
            String message = each.getMessage() == null ? each.getClass().getSimpleName() : each.getMessage();
            if (text.indexOf(message) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(message);
            }
        }
        return text.toString();
    }
}
