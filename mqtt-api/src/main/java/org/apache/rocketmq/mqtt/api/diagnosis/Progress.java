// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.jspecify.annotations.Nullable;

/**
 * What a session has sent, at one moment. It comes from the gateway of a connected client, or from the stored session.
 *
 * @param connectedAt null if the client is not connected
 * @param positions by light queue
 * @param inflight the first {@link #MAX_INFLIGHT} messages of light queues that are not acknowledged
 */
public record Progress(
        @Nullable Instant connectedAt,
        List<Subscription> subscriptions,
        Map<String, QueuePosition> positions,
        List<Sent> inflight) {

    static final int MAX_INFLIGHT = 1_000;

    public record Subscription(String filter, int qos, boolean noLocal) {
        /** Those that decide which messages the client gets. */
        SubscriptionOptions options() {
            return new SubscriptionOptions(noLocal, false, 0);
        }
    }

    /** @param at null if an earlier connection sent the message first */
    public record Sent(
            String queue,
            String broker,
            long position,
            @Nullable Instant at) {}

    public static Progress of(ConnectedClients.Details session) {
        Map<String, QueuePosition> positions = new HashMap<>();
        session.positions().forEach((queue, position) -> positions.put(queue.value(), position));
        return new Progress(
                Instant.ofEpochMilli(session.connection().connectedAtMillis()),
                session.subscriptions().stream()
                        .map(each -> subscription(each.filter(), each.qos(), each.options()))
                        .toList(),
                positions,
                sent(session.inflight(), session.sentAtMillis()));
    }

    public static Progress of(SessionState session) {
        Map<String, QueuePosition> positions = new HashMap<>();
        session.positions()
                .forEach((queue, next) ->
                        positions.put(queue.value(), new QueuePosition(null, next, session.sentAhead(queue))));
        return new Progress(
                null,
                session.subscriptions().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(each -> subscription(each.getKey(), each.getValue(), session.optionsOf(each.getKey())))
                        .toList(),
                positions,
                sent(session.inflight(), Map.of()));
    }

    /** Null if an earlier connection sent the message first. */
    public static @Nullable Instant sentAt(Delivery delivery, Map<Integer, Long> millisByPacketId) {
        Long millis = millisByPacketId.get(delivery.packetId());
        return millis == null ? null : Instant.ofEpochMilli(millis);
    }

    private static Subscription subscription(TopicFilter filter, Qos qos, SubscriptionOptions options) {
        return new Subscription(filter.value(), qos.level(), options.noLocal());
    }

    private static List<Sent> sent(List<Delivery> deliveries, Map<Integer, Long> sentAtMillis) {
        List<Sent> sent = new ArrayList<>();
        for (Delivery each : deliveries) {
            if (each.source() instanceof Delivery.Queued queued && sent.size() < MAX_INFLIGHT) {
                sent.add(new Sent(queued.queue().value(), queued.broker(), queued.place(), sentAt(each, sentAtMillis)));
            }
        }
        return sent;
    }
}
