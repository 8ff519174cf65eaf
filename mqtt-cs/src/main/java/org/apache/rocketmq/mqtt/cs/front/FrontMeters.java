// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.EventLog;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The metrics of a front, and the log of the connections that it closes. Thread-safe. */
final class FrontMeters {
    /** Why the front closes a connection by itself. */
    enum Reason {
        LINK_LOST,
        NO_GATEWAY,
        HANDSHAKE_TIMEOUT,
        TRANSPORT_ERROR,
        OUT_OF_MEMORY
    }

    final Gauge connections;
    final Gauge waiting;
    private final Counter moves;
    private final Counter slowMoves;
    private final EventLog closed;

    FrontMeters(Host host, Meters meters) {
        connections = new Gauge(meters, "mqtt_front_connections");
        waiting = new Gauge(meters, "mqtt_front_waiting");
        moves = meters.counter("mqtt_front_moves");
        slowMoves = meters.counter("mqtt_front_slow_moves");
        closed = new EventLog(LoggerFactory.getLogger(FrontMeters.class), Level.INFO, host::nanos)
                .with(Reason.class, reason -> meters.counter("mqtt_front_closed", "reason", reason));
    }

    void moved(long nanos) {
        moves.increment();
        slowMoves.add(nanos >= TimeUnit.SECONDS.toNanos(1) ? 1 : 0);
    }

    void closed(Channel client, Reason reason, String detail) {
        closed.add(
                reason, "remote=" + ConnectionOrigin.of(client).address() + " closed reason=" + reason + " " + detail);
    }
}
