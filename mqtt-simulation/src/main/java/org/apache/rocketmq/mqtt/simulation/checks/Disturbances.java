// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLIENTS_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.FRONT_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LINK_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.NAME_SERVER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;

/** Tells which faults were at work at a time. */
record Disturbances(List<Disturbance> all) {
    /** Connections, retries and elections need a moment after a fault has healed. */
    static final long RECOVERY = 5 * SECOND;

    Stream<Disturbance> during(int gateway, long from, long to, Disturbance.Kind... kinds) {
        return all.stream()
                .filter(fault -> fault.from() <= to
                        && fault.to() + RECOVERY >= from
                        && fault.affects(gateway)
                        && fault.isOneOf(kinds));
    }

    boolean hit(int gateway, long from, long to, Disturbance.Kind... kinds) {
        return during(gateway, from, to, kinds).findAny().isPresent();
    }
    /** Behind the front, only the faults of the gateways that have served the connection count. */
    Stream<Disturbance> during(Connection connection, long from, long to, Disturbance.Kind... kinds) {
        return during(connection.gateway, from, to, kinds)
                .filter(fault -> connection.gateway != Disturbance.ANY
                        || !connection.hasKnownGateways(from, to)
                        || connection.servedBy.stream().anyMatch(fault::involves));
    }

    boolean hit(Connection connection, long from, long to, Disturbance.Kind... kinds) {
        return during(connection, from, to, kinds).findAny().isPresent();
    }

    /** Whether packets between a client and its gateway may have been lost or held up. */
    boolean hitPath(Connection connection, long from, long to) {
        return hit(connection, from, to, GATEWAY_CRASHED, GATEWAY_PAUSED, CLIENTS_CUT, FRONT_FAILED, LINK_CUT);
    }

    boolean hitRocketMq(int gateway, long from, long to) {
        return hit(gateway, from, to, BROKER_FAILED, INDEX_LAG, NAME_SERVER_FAILED);
    }
    /** Whether a gateway may have been unable to use the metadata. */
    boolean hitLease(int gateway, long from, long to) {
        return hit(gateway, from, to, GATEWAY_CRASHED, GATEWAY_PAUSED, META_CUT);
    }

    boolean isHealthy(long from, long to) {
        return !hit(ANY, from, to, Disturbance.Kind.values());
    }

    /** Whether a gateway was out of reach for the others. */
    boolean hitCluster(long from, long to) {
        return hitLease(ANY, from, to) || hit(ANY, from, to, PEER_CUT, GATEWAY_STOPPED);
    }
}
