// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;

/**
 * Follows the end of a named queue with a maximum length, and knows how many messages its session has yet to take. While
 * it is behind, it knows too few. Event loop only; ends with each change of the queue's definition.
 */
final class QueueLength extends QueueReader {
    private static final int WINDOW = 1_024;
    private static final long FETCH_BYTES = 1 << 20;

    /** A run has at most this part of the messages, which limits both the memory and the error after an omission. */
    private static final int RUNS = 256;

    private final Runnable onGrowth;
    private final Map<String, AtBroker> brokers = new TreeMap<>();
    private long messages;
    private long bytes;

    private static final class AtBroker {
        /** The oldest first. */
        final ArrayDeque<Run> runs = new ArrayDeque<>();

        /** The log position of the last message that the session has taken. */
        long takenUpTo = -1;
    }

    /** Consecutive messages. The session may omit some, so only their log positions tell when all are gone. */
    private static final class Run {
        long lastPosition;
        long messages;
        long bytes;
    }

    QueueLength(GroupSession session, QueueContent content, Runnable onGrowth) {
        super(session, content, WINDOW);
        this.onGrowth = onGrowth;
    }

    long messages() {
        return messages;
    }

    /** The sum of their payloads. */
    long bytes() {
        return bytes;
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        Delivery.Queued source = (Delivery.Queued) outgoing.source();
        AtBroker at = at(source.broker());
        if (source.place() > at.takenUpTo && content.includes(outgoing)) {
            if (at.runs.isEmpty() || at.runs.getLast().messages > messages / RUNS) {
                at.runs.add(new Run());
            }
            Run run = at.runs.getLast();
            run.lastPosition = Math.max(run.lastPosition, source.place());
            change(run, 1, outgoing.message().payload().size());
        }
        delivery.pubComp(outgoing.packetId());
    }

    private AtBroker at(String broker) {
        return brokers.computeIfAbsent(broker, first -> new AtBroker());
    }

    private void change(Run run, long moreMessages, long moreBytes) {
        run.messages += moreMessages;
        run.bytes += moreBytes;
        messages += moreMessages;
        bytes += moreBytes;
    }

    /** The session has taken a message for the first time. */
    void taken(Delivery.Queued source, int size) {
        AtBroker at = at(source.broker());
        boolean wasCounted = !at.runs.isEmpty() && at.runs.getLast().lastPosition >= source.place();
        passed(at, source.place() - 1);
        if (wasCounted && !at.runs.isEmpty()) {
            Run run = at.runs.getFirst();
            change(run, -Math.min(1, run.messages), -Math.min(size, run.bytes));
        }
        passed(at, source.place());
    }

    private void passed(AtBroker at, long position) {
        at.takenUpTo = Math.max(at.takenUpTo, position);
        while (!at.runs.isEmpty() && at.runs.getFirst().lastPosition <= position) {
            Run run = at.runs.remove();
            change(run, -run.messages, -run.bytes);
        }
    }

    /**
     * The brokers at which messages wait.
     *
     * @param hasPassed whether the session has taken or omitted all messages before a point
     */
    List<String> brokers(Predicate<StartPoint> hasPassed) {
        List<String> found = new ArrayList<>(1);
        brokers.forEach((broker, at) -> {
            if (!at.runs.isEmpty()) {
                long last = at.runs.getLast().lastPosition;
                if (hasPassed.test(new StartPoint(Map.of(broker, last + 1)))) {
                    passed(at, last);
                } else {
                    found.add(broker);
                }
            }
        });
        return found;
    }

    void close() {
        delivery.close();
    }

    @Override
    public boolean takesExpired() {
        return true; // as the session does
    }

    @Override
    public void flush() {
        onGrowth.run();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public long writableBytes() {
        return FETCH_BYTES;
    }
}
