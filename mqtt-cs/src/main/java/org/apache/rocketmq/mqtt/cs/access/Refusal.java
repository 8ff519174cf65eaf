// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

/** Why a client's request was refused, with a detail for the log. Returned, not thrown. */
public record Refusal(Kind kind, String detail) {

    public enum Kind {
        /** The authorizer denied it. */
        NOT_AUTHORIZED,
        /** It exceeds a limit. */
        OVER_LIMIT,
        /** The topic means something that the gateway does not offer. */
        UNSUPPORTED,
        /** A property has a string that subscribers may refuse. */
        BAD_PROPERTY
    }
}
