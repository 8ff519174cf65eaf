// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;

/**
 * Follows the end of a named queue with a maximum length, and knows how many messages its session has yet to take. While
 * it is behind, it knows too few. Event loop only; ends with each change of the queue's definition.
 */
final class QueueLength extends QueueReader {
    private static final int WINDOW = 1_024;
    private static final long FETCH_BYTES = 1 << 20;

    /**
     * A segment has at most this part of the messages, which limits both the memory and the error after an omission.
     */
    private static final int SEGMENTS = 256;

    private final Runnable onGrowth;
    private final Map<String, AtBroker> brokers = new TreeMap<>();
    private long messages;
    private long bytes;

    private static final class AtBroker {
        /** The oldest first. */
        final ArrayDeque<Segment> segments = new ArrayDeque<>();

        /** The log position of the last message that the session has taken. */
        long takenUpTo = -1;
    }

    /** Consecutive messages. The session may omit some, so only their log positions tell when all are gone. */
    private static final class Segment {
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
            if (at.segments.isEmpty() || at.segments.getLast().messages > messages / SEGMENTS) {
                at.segments.add(new Segment());
            }
            Segment segment = at.segments.getLast();
            segment.lastPosition = Math.max(segment.lastPosition, source.place());
            change(segment, 1, outgoing.message().payload().size());
        }
        delivery.pubComp(outgoing.packetId());
    }

    private AtBroker at(String broker) {
        return brokers.computeIfAbsent(broker, first -> new AtBroker());
    }

    private void change(Segment segment, long moreMessages, long moreBytes) {
        segment.messages += moreMessages;
        segment.bytes += moreBytes;
        messages += moreMessages;
        bytes += moreBytes;
    }

    /** The session has taken a message for the first time. */
    void taken(Delivery.Queued source, int size) {
        AtBroker at = at(source.broker());
        boolean wasCounted = !at.segments.isEmpty() && at.segments.getLast().lastPosition >= source.place();
        passed(at, source.place() - 1);
        if (wasCounted && !at.segments.isEmpty()) {
            Segment segment = at.segments.getFirst();
            change(segment, -Math.min(1, segment.messages), -Math.min(size, segment.bytes));
        }
        passed(at, source.place());
    }

    private void passed(AtBroker at, long position) {
        at.takenUpTo = Math.max(at.takenUpTo, position);
        while (!at.segments.isEmpty() && at.segments.getFirst().lastPosition <= position) {
            Segment segment = at.segments.remove();
            change(segment, -segment.messages, -segment.bytes);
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
            if (!at.segments.isEmpty()) {
                long last = at.segments.getLast().lastPosition;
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
