// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each confirmed message reaches its AMQP queues and MQTT sessions, and which messages a queue delivers
 * again. Times are those of {@link System#nanoTime()}. Safe for any thread; it keeps an entry for each delivery.
 */
final class AmqpChecker extends FeatureChecker {
    static final String MISSING = "confirmed messages missing";
    static final String FORGOTTEN = "unacknowledged messages did not come again";
    static final String UNMARKED = "messages came again without redelivered";
    static final String REPEATED = "acknowledged messages came again";
    static final String FOREIGN = "messages delivered that were not published for their receiver";
    static final String UNANSWERED = "messages neither confirmed nor refused";
    static final String VANISHED = "durable queues vanished";

    /** How long an acknowledgement may be on its way, or only in memory: commitIntervalMs, and two seconds more. */
    private static final long UNSTORED_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** After the end of a lease, another gateway has to take the queue over. */
    private static final long CALM_NANOS = Scene.LEASE.plusSeconds(5).toNanos();

    private enum Answer {
        NONE,
        CONFIRMED,
        UNCERTAIN
    }

    private static final class Message {
        final String protocol;
        final Map<String, Copy> byReceiver = new TreeMap<>();
        Answer answer = Answer.NONE;
        boolean mayBeStoredTwice;

        Message(String protocol, Set<String> receivers) {
            this.protocol = protocol;
            receivers.forEach(receiver -> byReceiver.put(receiver, new Copy()));
        }
    }

    /** A message in one queue or session. */
    private static final class Copy {
        /** Those after which it came again. */
        final List<Acknowledgement> ignored = new ArrayList<>(0);

        int arrivals;
        /** Counted, because a slow link can bring the first delivery after the second. */
        int withoutRedelivered;

        boolean finished;

        @Nullable
        Acknowledgement latest;
    }

    private record Acknowledgement(String consumer, long nanos) {}

    private final List<InjectedFault> faults;
    private final Map<Stamp, Message> messages = new LinkedHashMap<>();
    private final Map<String, List<Long>> connectionEnds = new HashMap<>();
    private final Map<String, Finding> vanished = new TreeMap<>();
    private final List<Finding> foreign = new ArrayList<>();

    /** @param faults grows during the run */
    AmqpChecker(List<InjectedFault> faults) {
        this.faults = faults;
    }

    /**
     * @param protocol of the publisher: "amqp" or "mqtt"
     * @param receivers the queues and sessions that must get it
     */
    synchronized void published(Stamp stamp, String protocol, Set<String> receivers) {
        messages.put(stamp, new Message(protocol, receivers));
    }

    /** If a request to a broker may have timed out meanwhile, the gateway may have sent the message twice. */
    synchronized void confirmed(Stamp stamp, long now) {
        Message message = message(stamp);
        message.answer = Answer.CONFIRMED;
        message.mayBeStoredTwice |= faults.stream()
                .filter(one -> one.fault.failsBroker() || one.fault.suspendsGateway())
                .anyMatch(one -> one.touches(stamp.dueNanos(), now));
        count("confirmed_" + message.protocol);
    }

    /** It was refused, or its connection has ended without an answer. */
    synchronized void givenUp(Stamp stamp) {
        message(stamp).answer = Answer.UNCERTAIN;
        message(stamp).mayBeStoredTwice = true;
        count("unconfirmed");
    }

    synchronized void publishedAgain(Stamp stamp) {
        message(stamp).mayBeStoredTwice = true;
    }

    private Message message(Stamp stamp) {
        return Objects.requireNonNull(messages.get(stamp));
    }

    private @Nullable Copy copy(String receiver, Stamp stamp) {
        Message message = messages.get(stamp);
        return message == null ? null : message.byReceiver.get(receiver);
    }

    private @Nullable Copy arrived(String receiver, String protocol, Stamp stamp) {
        Copy copy = copy(receiver, stamp);
        if (copy == null) {
            foreign.add(finding(FOREIGN, receiver, stamp));
        } else {
            count(copy.arrivals++ == 0 ? message(stamp).protocol + "_to_" + protocol : "again_to_" + protocol);
        }
        return copy;
    }

    /** The rules for repeats in a session do not depend on the publisher, and other clients of the run check them. */
    synchronized void arrivedInSession(String session, Stamp stamp) {
        Copy copy = arrived(session, "mqtt", stamp);
        if (copy != null) {
            copy.finished = true;
        }
    }

    synchronized void delivered(String queue, Stamp stamp, boolean redelivered) {
        Copy copy = arrived(queue, "amqp", stamp);
        if (copy == null) {
            return;
        }
        copy.withoutRedelivered += redelivered ? 0 : 1;
        if (copy.latest != null) {
            copy.ignored.add(copy.latest);
            count("again_after_acknowledgement");
        }
    }

    synchronized void acknowledged(String queue, String consumer, Stamp stamp, long now) {
        Copy copy = copy(queue, stamp);
        if (copy != null) {
            copy.finished = true;
            copy.latest = new Acknowledgement(consumer, now);
        }
    }

    synchronized void connectionEnded(String consumer, long now) {
        connectionEnds.computeIfAbsent(consumer, _ -> new ArrayList<>()).add(now);
    }

    synchronized void vanished(String queue, long now) {
        vanished.putIfAbsent(queue, new Finding(VANISHED, queue, now));
    }

    @Override
    synchronized boolean isComplete() {
        return messages.values().stream().allMatch(message -> switch (message.answer) {
            case NONE -> false;
            case UNCERTAIN -> true;
            case CONFIRMED -> message.byReceiver.values().stream().allMatch(copy -> copy.finished);
        });
    }

    @Override
    synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>(vanished.values());
        all.addAll(foreign);
        messages.forEach((stamp, message) -> {
            if (message.answer == Answer.NONE) {
                all.add(finding(UNANSWERED, message.protocol, stamp));
            }
            message.byReceiver.forEach(
                    (receiver, copy) -> judge(message, copy).forEach(what -> all.add(finding(what, receiver, stamp))));
        });
        return all;
    }

    private List<String> judge(Message message, Copy copy) {
        List<String> broken = new ArrayList<>();
        if (message.answer == Answer.CONFIRMED && !copy.finished) {
            broken.add(copy.arrivals == 0 ? MISSING : FORGOTTEN);
        }
        if (!message.mayBeStoredTwice && copy.withoutRedelivered > 1) {
            broken.add(UNMARKED);
        }
        if (!message.mayBeStoredTwice && !copy.ignored.stream().allMatch(this::mayBeLost)) {
            broken.add(REPEATED);
        }
        return broken;
    }

    private boolean mayBeLost(Acknowledgement sent) {
        return faults.stream().anyMatch(one -> one.touches(sent.nanos - CALM_NANOS, sent.nanos + UNSTORED_NANOS))
                || connectionEnds.getOrDefault(sent.consumer, List.of()).stream()
                        .anyMatch(end -> end - sent.nanos >= 0 && end - sent.nanos <= UNSTORED_NANOS);
    }

    private static Finding finding(String what, String client, Stamp stamp) {
        return new Finding(
                what, client + ", flow " + stamp.flow() + ", sequence " + stamp.sequence(), stamp.dueNanos());
    }

    @Override
    List<String> needed() {
        return List.of(
                "confirmed_amqp", "confirmed_mqtt", "amqp_to_amqp", "mqtt_to_amqp", "amqp_to_mqtt", "again_to_amqp");
    }
}
