// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Latencies;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each delayed message is published once and at its time, unless it is cancelled. Times are those of {@link
 * System#nanoTime()}. Safe for any thread; it keeps each message.
 */
final class DelayedChecker extends FeatureChecker {
    static final String MISSING = "acknowledged messages missing";
    static final String EARLY = "messages published before their time";
    static final String LATE = "messages published much too late without a fault";
    static final String TWICE = "messages published twice";
    static final String CANCELLED = "cancelled messages published";
    static final String UNKNOWN = "messages delivered that were never sent";
    static final String UNANSWERED = "messages never acknowledged";

    /** Gateways count in milliseconds of another clock. */
    private static final long CLOCKS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Far more than the promised second, since the machine may be saturated. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Tells whether a fault had an effect at any time from one moment to the other. */
    interface Faults {
        boolean between(long from, long to);
    }

    /** What became of a request to cancel a message. */
    enum Cancel {
        DONE,
        TOO_LATE,
        UNKNOWN
    }

    private static final class Message {
        final long sent;
        final long delay;
        boolean answered;
        boolean accepted;
        long answeredAt;
        boolean cancelling;

        @Nullable
        Cancel cancel;

        int arrivals;
        long arrivedAt;

        Message(long sent, long delay) {
            this.sent = sent;
            this.delay = delay;
        }

        boolean isMissing() {
            return accepted && arrivals == 0 && (!cancelling || cancel == Cancel.TOO_LATE);
        }
    }

    private final Faults faults;
    private final Map<Long, Message> messages = new LinkedHashMap<>();
    private final List<Finding> unknown = new ArrayList<>();

    DelayedChecker(Faults faults) {
        this.faults = faults;
    }

    /** Before the first attempt. */
    synchronized void sent(long number, int delaySeconds, long now) {
        messages.put(number, new Message(now, TimeUnit.SECONDS.toNanos(delaySeconds)));
    }

    /** @param accepted false if the gateway has refused the message */
    synchronized void answered(long number, boolean accepted, long now) {
        Message message = message(number);
        message.answered = true;
        message.accepted = accepted;
        message.answeredAt = now;
        count(accepted ? "acknowledged" : "refused");
    }

    /** Before the request. */
    synchronized void cancelling(long number) {
        message(number).cancelling = true;
    }

    synchronized void cancelled(long number, Cancel result) {
        message(number).cancel = result;
        count("cancel_" + result.name().toLowerCase(Locale.ROOT));
    }

    /** At a subscriber with QoS 2. */
    synchronized void arrived(long number, long now) {
        Message message = messages.get(number);
        if (message == null) {
            unknown.add(new Finding(UNKNOWN, "message " + number, now));
        } else if (message.arrivals++ == 0) {
            message.arrivedAt = now;
            count("published");
        }
    }

    private Message message(long number) {
        return Objects.requireNonNull(messages.get(number));
    }

    @Override
    public synchronized boolean isComplete() {
        return messages.values().stream()
                .allMatch(one -> one.answered && !one.isMissing() && (!one.cancelling || one.cancel != null));
    }

    @Override
    public synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>(unknown);
        messages.forEach((number, message) -> {
            String about = "message " + number + ", delay " + TimeUnit.NANOSECONDS.toSeconds(message.delay)
                    + " s, cancel " + message.cancel;
            broken(message).forEach(what -> all.add(new Finding(what, about, message.sent)));
        });
        return all;
    }

    /** The delay begins at some time between the first attempt and the answer. */
    private List<String> broken(Message one) {
        Map<String, Boolean> broken = new LinkedHashMap<>();
        broken.put(UNANSWERED, !one.answered);
        broken.put(MISSING, one.isMissing());
        broken.put(TWICE, one.arrivals > 1);
        broken.put(CANCELLED, one.arrivals > 0 && one.cancel == Cancel.DONE);
        broken.put(EARLY, one.arrivals > 0 && one.arrivedAt - one.sent < one.delay - CLOCKS_NANOS);
        broken.put(LATE, isTimed(one) && one.arrivedAt - one.answeredAt > one.delay + LATE_NANOS);
        return broken.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isTimed(Message message) {
        return message.accepted && message.arrivals > 0 && !faults.between(message.sent, message.arrivedAt);
    }

    /** Of the messages that no fault has touched. It includes their ways to the gateway and to the subscriber. */
    synchronized Latencies lateness() {
        Latencies lateness = new Latencies();
        messages.values().stream()
                .filter(this::isTimed)
                .forEach(one -> lateness.record(one.arrivedAt - one.sent - one.delay));
        return lateness;
    }

    @Override
    public List<String> needed() {
        return List.of("published", "cancel_done");
    }
}
