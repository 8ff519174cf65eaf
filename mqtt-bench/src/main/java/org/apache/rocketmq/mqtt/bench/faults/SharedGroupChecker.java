// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Reordering;
import org.apache.rocketmq.mqtt.common.rules.GroupRules;
import org.jspecify.annotations.Nullable;

/**
 * Checks the messages of one group with a shared subscription: each reaches one member, and another one only if the
 * first did not acknowledge it. A flow is what one publisher sends to one topic. Times are those of
 * {@link System#nanoTime()}. Safe for any thread.
 */
final class SharedGroupChecker {
    /** The default of maxInflight: most messages that end with a session. */
    private static final int WINDOW = 32;

    /** A client may notice the end of its connection so much later than the gateway does. */
    private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** One message that broke a promise. */
    record Violation(String what, int flow, long sequence, List<String> clients, long publishedNanos) {}

    private static final class Flow {
        private final int number;
        private final List<Message> messages = new ArrayList<>();
        private @Nullable Delivery latest;

        private Flow(int number) {
            this.number = number;
        }
    }

    private static final class Message {
        private final Flow flow;
        private final long sequence;
        private final long published;
        private final List<Delivery> deliveries = new ArrayList<>(1);
        private boolean acknowledged;

        /** How many further copies its publisher may have sent, and no member has got. */
        private int copies;

        /** Whether a member has completed it, or it has ended with a session. */
        private boolean finished;

        private Message(Flow flow, long sequence, long published) {
            this.flow = flow;
            this.sequence = sequence;
            this.published = published;
        }

        private long completions() {
            return deliveries.stream().filter(one -> one.completed).count();
        }
    }

    /** One arrival of a message at a member. */
    private static final class Delivery {
        private final Message message;
        private final String client;
        private final long nanos;
        private boolean completed;

        private Delivery(Message message, String client, long nanos) {
            this.message = message;
            this.client = client;
            this.nanos = nanos;
        }
    }

    /**
     * What is wrong unless a connection of a member ended from one moment to the other, or there was a fault.
     *
     * @param later a message of the same topic that came first; null if this is not about order
     */
    private record Suspicion(Violation violation, @Nullable Message later, long from, long to) {}

    private final int qos;
    private final boolean ordered;
    private final BiPredicate<Long, Long> disturbed;
    private final Reordering reordering;
    private final Map<Integer, Flow> flows = new HashMap<>();

    /** By client and packet id, what was received and not completed. */
    private final Map<String, Map<Integer, Delivery>> inFlight = new HashMap<>();

    private final List<Long> connectionEnds = new ArrayList<>();
    private final List<Long> sessionEnds = new ArrayList<>();
    private final List<Suspicion> suspicions = new ArrayList<>();
    private long unfinished;
    private long deliveries;
    private long repeated;
    private long repeatedWithDup;
    private long foreign;

    /**
     * @param qos of all messages, as they arrive: 1 or 2
     * @param ordered whether the group keeps the order of each topic
     * @param disturbed whether there was a fault at any time from one moment to the other
     */
    SharedGroupChecker(int qos, boolean ordered, BiPredicate<Long, Long> disturbed, Reordering reordering) {
        this.qos = qos;
        this.ordered = ordered;
        this.disturbed = disturbed;
        this.reordering = reordering;
    }

    /** The messages of a flow are published one after another, from number 0. */
    synchronized void published(int flow, long sequence, long nanos) {
        Flow known = flows.computeIfAbsent(flow, Flow::new);
        known.messages.add(new Message(known, sequence, nanos));
    }

    /** The publisher has got PUBACK or PUBCOMP. */
    synchronized void acknowledged(int flow, long sequence) {
        Message message = find(flow, sequence);
        if (message != null && !message.acknowledged) {
            message.acknowledged = true;
            unfinished += message.finished ? 0 : 1;
        }
    }

    /** The publisher of a flow with QoS 1 has lost its connection, so it sends again what is not acknowledged. */
    synchronized void publishesAgain(int flow) {
        messages()
                .filter(message -> message.flow.number == flow && !message.acknowledged)
                .forEach(message -> message.copies++);
    }

    private void finish(Message message) {
        if (!message.finished) {
            message.finished = true;
            unfinished -= message.acknowledged ? 1 : 0;
        }
    }

    private @Nullable Message find(int flow, long sequence) {
        Flow known = flows.get(flow);
        return known == null || sequence < 0 || sequence >= known.messages.size()
                ? null
                : known.messages.get((int) sequence);
    }

    /** A PUBLISH has arrived. Not for one that the client knows by its packet id at QoS 2. */
    synchronized void received(String client, int packetId, boolean dup, int flow, long sequence, long nanos) {
        Message message = find(flow, sequence);
        if (message == null) {
            foreign++;
            return;
        }
        deliveries++;
        Delivery delivery = new Delivery(message, client, nanos);
        if (!message.deliveries.isEmpty()) {
            repeated++;
            repeatedWithDup += dup ? 1 : 0;
            suspectRepetition(message, delivery);
        } else if (ordered) {
            suspectOrder(delivery);
        }
        message.deliveries.add(delivery);
        inFlight.computeIfAbsent(client, name -> new HashMap<>()).put(packetId, delivery);
    }

    private void suspectRepetition(Message message, Delivery again) {
        Delivery before = message.deliveries.get(message.deliveries.size() - 1);
        if (message.copies > 0) {
            message.copies--;
        } else if (GroupRules.givesOutAgain(qos)) { // else nothing excuses a repetition
            String what = "messages delivered again without the end of a connection";
            suspicions.add(new Suspicion(violation(what, before, again), null, before.nanos, again.nanos));
        }
    }

    private void suspectOrder(Delivery delivery) {
        Message message = delivery.message;
        Delivery latest = message.flow.latest;
        if (latest != null && latest.message.sequence > message.sequence) {
            String what = "messages delivered after a later one of their topic";
            suspicions.add(new Suspicion(
                    violation(what, latest, delivery), latest.message, message.published, delivery.nanos));
            return;
        }
        message.flow.latest = delivery;
        inFlight.values().stream()
                .flatMap(held -> held.values().stream())
                .filter(other -> other.message.flow == message.flow && !other.client.equals(delivery.client))
                .findFirst()
                .ifPresent(other -> {
                    String what = "messages delivered while another member had one of their topic in flight";
                    suspicions.add(new Suspicion(
                            violation(what, other, delivery), other.message, other.message.published, delivery.nanos));
                });
    }

    private static Violation violation(String what, Delivery before, Delivery now) {
        return violation(what, now.message, List.of(before.client, now.client));
    }

    private static Violation violation(String what, Message message, List<String> clients) {
        return new Violation(what, message.flow.number, message.sequence, clients, message.published);
    }

    /** The member sends PUBACK, or PUBCOMP for the first time. */
    synchronized void completed(String client, int packetId) {
        Delivery delivery = inFlight.getOrDefault(client, Map.of()).remove(packetId);
        if (delivery != null) { // else a gateway has sent the message twice on one connection
            delivery.completed = true;
            finish(delivery.message);
        }
    }

    /** Its messages of QoS 1 go to other members, and those of QoS 2 stay with its session [MQTT5-4.8.2-4]. */
    synchronized void connectionEnded(String client, long nanos) {
        connectionEnds.add(nanos);
        if (GroupRules.givesOutAgain(qos)) {
            inFlight.remove(client);
        }
    }

    /** The messages of QoS 2 that were sent to the member end with its session [MQTT5-4.8.2-5]. */
    synchronized void sessionEnded(String client, long nanos) {
        sessionEnds.add(nanos);
        Map<Integer, Delivery> held = inFlight.remove(client);
        if (held != null && !GroupRules.givesOutAgain(qos)) {
            held.values().forEach(delivery -> finish(delivery.message));
        }
    }

    /** Changes with each arrival. */
    synchronized long deliveries() {
        return deliveries;
    }

    /** Messages that the gateway has acknowledged to their publisher, and no member to the gateway. */
    synchronized long unfinished() {
        return unfinished;
    }

    private Stream<Message> messages() {
        return flows.values().stream().flatMap(flow -> flow.messages.stream());
    }

    synchronized boolean wasPublishedBetween(long from, long to) {
        return messages().anyMatch(message -> message.published - from > 0 && message.published - to <= 0);
    }

    /** When the first message arrived that was published after this moment; null if none has. */
    synchronized @Nullable Long firstArrivalOfNewerThan(long nanos) {
        return messages()
                .filter(message -> message.published - nanos > 0 && !message.deliveries.isEmpty())
                .map(message -> message.deliveries.get(0).nanos)
                .min((one, other) -> Long.signum(one - other))
                .orElse(null);
    }

    /** Each message that broke a promise. To be called after the last message has arrived. */
    synchronized List<Violation> violations() {
        List<Violation> violations = new ArrayList<>();
        List<Message> lost = new ArrayList<>();
        messages().filter(one -> one.acknowledged && !one.finished).forEach(message -> {
            if (message.deliveries.isEmpty()) {
                lost.add(message);
            } else {
                violations.add(repeated("acknowledged messages that a member got, but did not complete", message));
            }
        });
        if (!GroupRules.givesOutAgain(qos)) {
            removeEndedWithSessions(lost);
            messages().filter(message -> message.deliveries.size() > 1).forEach(message -> {
                String what = message.completions() > 1
                        ? "messages of QoS 2 completed twice"
                        : "messages of QoS 2 delivered twice";
                violations.add(repeated(what, message));
            });
        }
        lost.forEach(
                message -> violations.add(violation("acknowledged messages that no member got", message, List.of())));
        suspicions.stream().filter(this::isConfirmed).map(Suspicion::violation).forEach(violations::add);
        return violations;
    }

    private static Violation repeated(String what, Message message) {
        return violation(
                what,
                message,
                message.deliveries.stream().map(one -> one.client).toList());
    }

    /** If a session ends, the messages on their way to it end too, and no other member gets them. */
    private void removeEndedWithSessions(List<Message> lost) {
        lost.sort((one, other) -> Long.signum(one.published - other.published));
        for (long end : sessionEnds) {
            for (int i = 0; i < WINDOW && !lost.isEmpty() && lost.get(0).published - end < 0; i++) {
                lost.remove(0);
            }
        }
    }

    private boolean isConfirmed(Suspicion one) {
        long published = one.violation.publishedNanos;
        return !disturbed.test(published, one.to)
                && (one.later == null || !reordering.mayHappen(qos, published, one.later.published))
                && connectionEnds.stream()
                        .noneMatch(end -> end - one.from >= -NOTICE_NANOS && end - one.to <= NOTICE_NANOS);
    }

    /** The broken promises, one line each. To be called after the last message has arrived. */
    synchronized List<String> faults() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        violations().forEach(violation -> counts.merge(violation.what, 1, Integer::sum));
        List<String> faults = new ArrayList<>();
        counts.forEach((what, count) -> faults.add(count + " " + what));
        if (foreign > 0) {
            faults.add(foreign + " messages delivered that were never published");
        }
        return faults;
    }

    /** For the report. */
    synchronized Map<String, Object> counts() {
        Map<String, Object> counts = new LinkedHashMap<>();
        counts.put("published", messages().count());
        counts.put(
                "acknowledged",
                messages().filter(message -> message.acknowledged).count());
        counts.put(
                "delivered",
                messages().filter(message -> !message.deliveries.isEmpty()).count());
        counts.put("repeated", repeated);
        counts.put("with_dup_flag", repeatedWithDup);
        counts.put("connections_ended", connectionEnds.size());
        return counts;
    }
}
