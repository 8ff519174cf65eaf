// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishMeters;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionMeters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Metrics of sessions, created once for the gateway. */
public final class SessionMeters {

    private static final Logger LOG = LoggerFactory.getLogger(SessionMeters.class);

    final Gauge connections;
    final SubscriptionMeters subscriptions;
    final PublishMeters publishes;
    final Gauge leaving;
    final Gauge waitingConnects;
    final Gauge holding;

    /** Sessions that take several commands to park, and have not finished. */
    final AtomicInteger largeParks = new AtomicInteger();

    final Counter willFailed;
    final Counter writeFailed;
    final Counter resumed;
    final Counter acks;
    final Counter left;
    final Counter arrived;
    final Counter stayed;
    private final Counter notMoved;
    private final LogThrottle tooLarge;
    private final LogThrottle unmoved;
    private final Map<DisconnectReason, Counter> ends = new EnumMap<>(DisconnectReason.class);
    private final Map<Fault.Kind, Counter> faults = new EnumMap<>(Fault.Kind.class);

    public SessionMeters(Host host, Meters meters) {
        this.tooLarge = LogThrottle.everyTenSeconds(host::nanos);
        this.unmoved = LogThrottle.everyTenSeconds(host::nanos);
        connections = new Gauge(meters, "mqtt_connections");
        subscriptions = new SubscriptionMeters(host, meters);
        publishes = new PublishMeters(host, meters);
        leaving = new Gauge(meters, "mqtt_connections_leaving");
        holding = new Gauge(meters, "mqtt_connections_awaiting_will");
        waitingConnects = new Gauge(meters, "mqtt_connects_waiting");
        writeFailed = meters.counter("mqtt_endings_failed");
        resumed = meters.counter("mqtt_sessions_resumed");
        willFailed = meters.discard("will_failed");
        acks = meters.counter("mqtt_acks_in");
        left = meters.counter("mqtt_moves", "result", "left");
        arrived = meters.counter("mqtt_moves", "result", "arrived");
        stayed = meters.counter("mqtt_moves", "result", "stayed");
        notMoved = meters.counter("mqtt_moves", "result", "failed");
        for (DisconnectReason reason : DisconnectReason.values()) {
            ends.put(reason, meters.counter("mqtt_disconnects", "reason", reason.tag()));
        }
        for (Fault.Kind kind : Fault.Kind.values()) {
            faults.put(kind, meters.counter("mqtt_protocol_errors", "reason", kind.tag()));
        }
    }

    Counter ended(DisconnectReason reason) {
        return Objects.requireNonNull(ends.get(reason));
    }

    /** Counts a protocol violation. Logs packets that are too large, because clients may send them again and again. */
    public void violated(Fault fault, String client, String address) {
        Objects.requireNonNull(faults.get(fault.kind())).increment();
        if (fault.kind() == Fault.Kind.TOO_LARGE && tooLarge.isDue()) {
            LOG.info(
                    "client={} remote={} connection closed: {}; {} others since the last such line",
                    LogText.of(client),
                    address,
                    fault.detail(),
                    tooLarge.suppressed());
        }
    }

    void notMoved(String client, String cause) {
        notMoved.increment();
        if (unmoved.isDue()) {
            LOG.warn(
                    "client={} connection not moved: {}; {} others since the last such line",
                    LogText.of(client),
                    cause,
                    unmoved.suppressed());
        }
    }

    /** A subscription gets no messages yet, and the gateway goes on trying. */
    public void subscriptionDelayed(ClientId client, TopicFilter filter, String cause) {
        subscriptions.delayed(client, filter, cause);
    }
}
