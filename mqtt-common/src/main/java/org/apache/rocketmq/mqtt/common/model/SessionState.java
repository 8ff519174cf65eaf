// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;

/**
 * The stored state of a persistent session (MQTT 3.1.1 section 3.1.2.4).
 *
 * @param subscriptions granted QoS of each filter
 * @param positions for each light queue of the session, the position of the first message that was not sent
 * @param inflight messages that were sent and not fully acknowledged, in the order of their first sending
 * @param received packet ids of QoS 2 messages that the client has not released, with the keys of the stored messages
 * @param options options of the subscriptions that have any
 * @param sentAhead for light queues that have any, the messages at or after the position that were sent: ascending log
 *     positions by broker
 * @param offsets queue offsets by broker, where they are known: see {@link SessionChange.ReachedOffset}
 * @param knownEntries by broker: see {@link SessionChange.SawEntry}
 */
public record SessionState(
        Map<TopicFilter, Qos> subscriptions,
        Map<QueueName, StartPoint> positions,
        List<Delivery> inflight,
        Map<Integer, String> received,
        Map<TopicFilter, SubscriptionOptions> options,
        Map<QueueName, Map<String, List<Long>>> sentAhead,
        Map<QueueName, Map<String, Long>> offsets,
        Map<QueueName, Map<String, KnownEntry>> knownEntries) {

    public static final SessionState EMPTY = new SessionState(Map.of(), Map.of(), List.of(), Map.of());

    public SessionState {
        subscriptions = Ordered.copyOf(subscriptions);
        positions = Ordered.copyOf(positions);
        inflight = List.copyOf(inflight);
        received = Ordered.copyOf(received);
        options = Ordered.copyOf(options);
        sentAhead = Ordered.copyOf(sentAhead);
        offsets = Ordered.copyOf(offsets);
        knownEntries = Ordered.copyOf(knownEntries);
    }

    /** A session without known entries. */
    public SessionState(
            Map<TopicFilter, Qos> subscriptions,
            Map<QueueName, StartPoint> positions,
            List<Delivery> inflight,
            Map<Integer, String> received,
            Map<TopicFilter, SubscriptionOptions> options,
            Map<QueueName, Map<String, List<Long>>> sentAhead,
            Map<QueueName, Map<String, Long>> offsets) {
        this(subscriptions, positions, inflight, received, options, sentAhead, offsets, Map.of());
    }

    /** A session that has sent nothing beyond its positions. */
    public SessionState(
            Map<TopicFilter, Qos> subscriptions,
            Map<QueueName, StartPoint> positions,
            List<Delivery> inflight,
            Map<Integer, String> received,
            Map<TopicFilter, SubscriptionOptions> options) {
        this(subscriptions, positions, inflight, received, options, Map.of(), Map.of());
    }

    /** A session without subscription options. */
    public SessionState(
            Map<TopicFilter, Qos> subscriptions,
            Map<QueueName, StartPoint> positions,
            List<Delivery> inflight,
            Map<Integer, String> received) {
        this(subscriptions, positions, inflight, received, Map.of());
    }

    /** The known entries of one queue, by broker. */
    public Map<String, KnownEntry> knownEntriesOf(QueueName queue) {
        return knownEntries.getOrDefault(queue, Map.of());
    }

    /** The options of one subscription. */
    public SubscriptionOptions optionsOf(TopicFilter filter) {
        return options.getOrDefault(filter, SubscriptionOptions.NONE);
    }

    /**
     * The messages at or after the position in a queue that must not be sent as new ones, including those in flight.
     *
     * @return ascending log positions, for each broker that has any
     */
    public Map<String, List<Long>> sentAhead(QueueName queue) {
        StartPoint position = positions.getOrDefault(queue, StartPoint.EARLIEST);
        Map<String, SortedSet<Long>> places = new HashMap<>();
        sentAhead.getOrDefault(queue, Map.of()).forEach((broker, sent) -> places.put(broker, new TreeSet<>(sent)));
        for (Delivery delivery : inflight) {
            if (delivery.source() instanceof Delivery.Queued queued
                    && queued.queue().equals(queue)
                    && queued.place() >= position.at(queued.broker())) {
                places.computeIfAbsent(queued.broker(), broker -> new TreeSet<>())
                        .add(queued.place());
            }
        }
        Map<String, List<Long>> ascending = new HashMap<>();
        places.forEach((broker, sent) -> ascending.put(broker, List.copyOf(sent)));
        return ascending;
    }

    /** Returns the state as formats before 3 have stored it, for the replay of their log entries. */
    public SessionState withoutSentAhead() {
        return sentAhead.isEmpty() && offsets.isEmpty() && knownEntries.isEmpty()
                ? this
                : new SessionState(subscriptions, positions, inflight, received, options);
    }

    /** Returns the state with the given positions of queues that have none yet. */
    public SessionState withMissing(Map<QueueName, StartPoint> starts) {
        if (positions.keySet().containsAll(starts.keySet())) {
            return this;
        }
        Map<QueueName, StartPoint> all = new LinkedHashMap<>(starts);
        all.putAll(positions);
        return new SessionState(subscriptions, all, inflight, received, options, sentAhead, offsets, knownEntries);
    }

    public SessionState after(List<SessionChange> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        Map<TopicFilter, Qos> newSubscriptions = new LinkedHashMap<>(subscriptions);
        Map<QueueName, StartPoint> newPositions = new LinkedHashMap<>(positions);
        Map<Integer, Delivery> newInflight = new LinkedHashMap<>();
        inflight.forEach(delivery -> newInflight.put(delivery.packetId(), delivery));
        Map<Integer, String> newReceived = new LinkedHashMap<>(received);
        Map<TopicFilter, SubscriptionOptions> newOptions = new LinkedHashMap<>(options);
        Map<QueueName, Map<String, List<Long>>> newAhead = new LinkedHashMap<>(sentAhead);
        Map<QueueName, Map<String, Long>> newOffsets = new LinkedHashMap<>(offsets);
        Map<QueueName, Map<String, KnownEntry>> newEntries = new LinkedHashMap<>(knownEntries);
        for (SessionChange change : changes) {
            switch (change) {
                case SessionChange.Subscribed subscribed -> {
                    newSubscriptions.put(subscribed.filter(), subscribed.qos());
                    newPositions.putIfAbsent(subscribed.queue(), subscribed.from());
                    if (subscribed.options().equals(SubscriptionOptions.NONE)) {
                        newOptions.remove(subscribed.filter());
                    } else {
                        newOptions.put(subscribed.filter(), subscribed.options());
                    }
                }
                case SessionChange.Unsubscribed unsubscribed -> {
                    newSubscriptions.remove(unsubscribed.filter());
                    newPositions.remove(unsubscribed.queue());
                    newOptions.remove(unsubscribed.filter());
                    newAhead.remove(unsubscribed.queue());
                    newEntries.remove(unsubscribed.queue());
                    newOffsets.remove(unsubscribed.queue());
                }
                case SessionChange.SawEntry saw
                when newPositions.containsKey(saw.queue()) ->
                    newEntries.put(
                            saw.queue(),
                            Ordered.with(newEntries.getOrDefault(saw.queue(), Map.of()), saw.broker(), saw.entry()));
                case SessionChange.ReachedOffset reached
                when newPositions.containsKey(reached.queue()) ->
                    newOffsets.put(
                            reached.queue(),
                            Ordered.with(
                                    newOffsets.getOrDefault(reached.queue(), Map.of()),
                                    reached.broker(),
                                    reached.offset()));
                case SessionChange.SawEntry _,
                        SessionChange.ReachedOffset _ -> {} // of a queue that the session no longer reads
                case SessionChange.Moved moved -> {
                    forgetOffset(moved, newPositions, newOffsets);
                    newPositions.compute(
                            moved.queue(),
                            (queue, from) ->
                                    (from == null ? StartPoint.EARLIEST : from).with(moved.broker(), moved.place()));
                    List<Long> before =
                            newAhead.getOrDefault(moved.queue(), Map.of()).get(moved.broker());
                    if (before != null) {
                        setAhead(
                                new SessionChange.SentAhead(moved.queue(), moved.broker(), before),
                                newPositions,
                                newAhead);
                    }
                }
                case SessionChange.SentAhead ahead -> setAhead(ahead, newPositions, newAhead);
                case SessionChange.Sent sent -> send(sent.delivery(), newInflight);
                case SessionChange.Taken taken -> send(taken.delivery(), newInflight);
                case SessionChange.Released released ->
                    newInflight.computeIfPresent(released.packetId(), (packetId, before) -> before.release());
                case SessionChange.Completed completed -> newInflight.remove(completed.packetId());
                case SessionChange.Received publish -> newReceived.put(publish.packetId(), publish.key());
                case SessionChange.Forgotten forgotten -> newReceived.remove(forgotten.packetId());
                case SessionChange.ExpiresAfter _ -> {} // the store keeps it beside the state
            }
        }
        return new SessionState(
                newSubscriptions,
                newPositions,
                List.copyOf(newInflight.values()),
                newReceived,
                newOptions,
                newAhead,
                newOffsets,
                newEntries);
    }

    /** @param positions before the change */
    private static void forgetOffset(
            SessionChange.Moved moved, Map<QueueName, StartPoint> positions, Map<QueueName, Map<String, Long>> all) {
        if (positions.getOrDefault(moved.queue(), StartPoint.EARLIEST).at(moved.broker()) != moved.place()) {
            all.computeIfPresent(moved.queue(), (queue, before) -> {
                Map<String, Long> others = new LinkedHashMap<>(before);
                others.remove(moved.broker());
                return others.isEmpty() ? null : Ordered.copyOf(others);
            });
        }
    }

    /** Keeps only what is at or after the position, and nothing of a queue that the session does not read. */
    private static void setAhead(
            SessionChange.SentAhead ahead,
            Map<QueueName, StartPoint> positions,
            Map<QueueName, Map<String, List<Long>>> all) {
        StartPoint position = positions.get(ahead.queue());
        if (position == null) {
            return;
        }
        long from = position.at(ahead.broker());
        Map<String, List<Long>> byBroker = new LinkedHashMap<>(all.getOrDefault(ahead.queue(), Map.of()));
        byBroker.put(
                ahead.broker(),
                ahead.places().stream().filter(place -> place >= from).toList());
        byBroker.values().removeIf(List::isEmpty);
        if (byBroker.isEmpty()) {
            all.remove(ahead.queue());
        } else {
            all.put(ahead.queue(), Ordered.copyOf(byBroker));
        }
    }

    private static void send(Delivery delivery, Map<Integer, Delivery> inflight) {
        inflight.remove(delivery.packetId()); // a packet id that is used again moves to the end
        inflight.put(delivery.packetId(), delivery);
    }
}
