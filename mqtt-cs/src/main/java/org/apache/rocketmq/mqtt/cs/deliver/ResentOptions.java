// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Finds the subscriptions for which the in-flight messages of a resumed session were sent: the session does not store
 * them. Event loop only.
 */
final class ResentOptions implements InflightResender.Options {

    private final Collection<QueueSubscription> subscriptions;
    private final SessionMerges merges;
    private final Supplier<List<ReplaySource>> replays;
    private final SharedSubscriptions shared;

    /** How many copies of retained messages were sent again, by topic, if several subscriptions match it. */
    private final Map<TopicName, Integer> copies = new HashMap<>(0);

    /** @param subscriptions shows later changes */
    ResentOptions(
            Collection<QueueSubscription> subscriptions,
            SessionMerges merges,
            Supplier<List<ReplaySource>> replays,
            SharedSubscriptions shared) {
        this.shared = shared;
        this.subscriptions = subscriptions;
        this.merges = merges;
        this.replays = replays;
    }

    private Optional<ReplaySource> replayOf(Delivery delivery) {
        return replays.get().stream()
                .filter(each -> delivery.source() instanceof Delivery.Queued queued
                        && queued.queue().equals(each.queue))
                .findFirst();
    }

    @Override
    public Message shown(Delivery delivery, StoredMessage stored) {
        return replayOf(delivery)
                .map(replay -> replay.repeated((Delivery.Queued) delivery.source(), stored))
                .orElse(stored.message());
    }

    /**
     * Several subscriptions may have sent copies of a retained message: then each copy gets the options of another one
     * [MQTT5-3.3.4-5].
     */
    @Override
    public List<SubscriptionOptions> of(Delivery delivery, Message message) {
        List<QueueSubscription> sources = subscriptions.stream()
                .filter(subscription -> subscription.isSourceOf(delivery))
                .toList();
        if (sources.isEmpty()) {
            return replayOf(delivery).map(replay -> replay.options).orElseGet(() -> shared.optionsOf(delivery));
        }
        List<QueueSubscription> withItsQos = sources.stream()
                .filter(each -> message.qos().min(each.granted) == delivery.qos())
                .toList();
        sources = withItsQos.isEmpty() ? withHighestQos(sources) : withItsQos;
        int copy = sources.size() == 1 ? 0 : copies.merge(message.topic(), 1, Integer::sum) - 1;
        QueueSubscription source = sources.get(copy % sources.size());
        // the positions of a resumed session are behind its messages in flight
        return source.optionsWith(
                delivery.source() instanceof Delivery.Queued queued
                        ? merges.overlapping(source, message, Long.MAX_VALUE, queued.broker())
                        : List.of());
    }

    /**
     * A SUBSCRIBE has changed the QoS since the message was sent. The resend names a subscription with the highest QoS,
     * because a lower one may not allow the QoS of the message [MQTT5-3.8.4-8].
     */
    private static List<QueueSubscription> withHighestQos(List<QueueSubscription> sources) {
        int highest =
                sources.stream().mapToInt(each -> each.granted.level()).max().orElseThrow();
        return sources.stream().filter(each -> each.granted.level() == highest).toList();
    }
}
