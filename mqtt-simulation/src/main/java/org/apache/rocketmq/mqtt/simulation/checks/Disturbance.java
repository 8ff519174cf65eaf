// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import org.apache.rocketmq.mqtt.simulation.history.Connection;

/**
 * An effect of a fault, in nanoseconds of the world.
 *
 * @param gateway the index of the affected gateway, or {@link #ANY}
 * @param other the second gateway of a {@link Kind#PEER_CUT}, or {@link #ANY}
 * @param to when the fault has healed and its process is ready again
 */
public record Disturbance(Kind kind, int gateway, int other, long from, long to) {
    public static final int ANY = Connection.UNKNOWN_GATEWAY;

    public enum Kind {
        GATEWAY_CRASHED,
        GATEWAY_PAUSED,
        /** A planned stop or a drain. */
        GATEWAY_STOPPED,
        /** Comes with a stop, but not with a drain. */
        GATEWAY_ENDED,
        /** A gateway has given up its work by itself. For its clients and its work, that is a stop. */
        STEPPED_BACK,
        /** A gateway gets no timely answers from the metadata. Without a majority or a leader, none does. */
        META_CUT,
        PEER_CUT,
        BROKER_FAILED,
        /** Comes with {@link #BROKER_FAILED}. */
        BROKER_LOST_POWER,
        /** A server of a broker with a slave is down or not listed. */
        SLAVE_AWAY,
        /** A slave is connected, and copies nothing. Comes with {@link #BROKER_FAILED}. */
        SLAVE_LAGS,
        /** A broker is added or drained, or the gateways get another {@code brokerBy}. Alone, it excuses nothing. */
        LAYOUT_CHANGED,
        /** The gateways agree on the boundary of a broker. Alone, it excuses nothing. */
        BOUNDARY_CHOSEN,

        /** A session has counted that it no longer waits for a queue which it cannot read. */
        ORDER_GIVEN_UP,
        INDEX_LAG,
        /** A broker answers held pulls late. Readers of light queues replace these. */
        MISSED_WAKE_UPS,
        NAME_SERVER_FAILED,
        FRONT_FAILED,
        /** Between the front and a gateway. */
        LINK_CUT,
        CLIENTS_CUT,
        /** The clock of a broker, of a single node or of most members is wrong, or a clock runs at a wrong rate. */
        CLOCK_SKEW,
        /** A clock has jumped, and most members have the right time. It excuses nothing. */
        CLOCK_OUTVOTED
    }

    public Disturbance {
        to = Math.min(to, NEVER);
    }

    boolean isOneOf(Kind... kinds) {
        for (Kind each : kinds) {
            if (each == kind
                    || (kind == Kind.STEPPED_BACK && (each == Kind.GATEWAY_STOPPED || each == Kind.GATEWAY_ENDED))) {
                return true;
            }
        }
        return false;
    }

    boolean involves(int index) {
        return gateway == ANY || gateway == index || affects(index);
    }

    boolean affects(int index) {
        return switch (kind) {
            case FRONT_FAILED, LINK_CUT -> index == ANY;
            case PEER_CUT -> index == ANY || gateway == ANY || other == ANY || gateway == index || other == index;
            default -> index == ANY || gateway == ANY || gateway == index;
        };
    }
}
