// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.rules;

import java.time.Duration;

/** Whether the will of a connection is published, and from when it is due. */
public final class WillRules {

    /** How an attempt to connect ended, as far as the client can know. */
    public enum End {
        /** The server has read the DISCONNECT: the will must not be published [MQTT-3.1.2-10]. */
        DISCONNECTED,
        /** No DISCONNECT was sent: the will must be published [MQTT-3.1.2-8]. */
        DIED,
        /** A DISCONNECT may have been lost, or the CONNECT was perhaps not read. */
        UNKNOWN,
        /** It has not ended. */
        NONE;

        /** @param isSurelyRead whether nothing can have kept the DISCONNECT from counting */
        public static End of(boolean wasAccepted, boolean sentDisconnect, boolean isSurelyRead) {
            if (!wasAccepted) {
                return UNKNOWN;
            }
            return !sentDisconnect ? DIED : isSurelyRead ? DISCONNECTED : UNKNOWN;
        }

        public boolean forbidsWill() {
            return this == DISCONNECTED || this == NONE;
        }
    }

    /** Why a connection ended without DISCONNECT. */
    public enum Cause {
        GATEWAY_KILLED("gateway killed"),
        /** The gateway could see the end. */
        SEEN("connection ended"),
        /** The way to the gateway was silent or slow. */
        UNSEEN("connection silent");

        public final String text;

        Cause(String text) {
            this.text = text;
        }

        /**
         * How long the cluster may take to learn of the end.
         *
         * @param lease of a gateway
         * @param silence see {@link WillRules#silence}
         */
        public Duration noticedAfter(Duration lease, Duration silence) {
            return switch (this) {
                case GATEWAY_KILLED -> lease;
                case SEEN -> Duration.ZERO;
                case UNSEEN -> silence;
            };
        }
    }

    private WillRules() {}

    /** After so long without a packet, a server ends a connection [MQTT-3.1.2-24]. */
    public static Duration silence(int keepAliveSeconds) {
        return Duration.ofMillis(keepAliveSeconds * 1_500L);
    }
}
