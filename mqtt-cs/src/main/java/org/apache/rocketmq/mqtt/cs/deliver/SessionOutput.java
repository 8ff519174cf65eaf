// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AwaitedAck;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of one session to its outlet. A message of QoS 2 waits until the session store has recorded it:
 * after a crash, the next gateway would otherwise send it with another packet id, and the client would get it twice.
 * All later messages wait behind it. In the same way, messages wait for an {@link AwaitedAck}. Event loop only; ends
 * with the session.
 */
final class SessionOutput {

    private final EventLoopDelivery loop;
    private final SessionOwner owner;
    private final Outlet outlet;
    private final Receiver receiver;
    private final SessionWriter writer;
    private final ReceiptReporter receipts;
    private final DeliveryMeters meters;
    private final Tracer tracer;

    /** Messages that wait until the first of them is recorded; null if none wait. */
    private @Nullable ArrayDeque<Unrecorded> unrecorded;

    /** False if the waiting messages wait only for a PUBACK. */
    private boolean mustRecord;

    /** Null unless the client may wait for a PUBACK. */
    @Nullable
    AwaitedAck awaitedAck;

    /** Null unless answers to the client wait for its backlog. Gets the source of each message before that is written. */
    @Nullable
    Consumer<Delivery.Source> beforeSend;

    // Totals of the connection, for operators.
    long sentMessages;
    long sentPayloadBytes;

    private long unrecordedBytes;
    private int largestSent;
    private boolean hasSentForeign;
    private long foreignSentAtNanos;
    private boolean closed;

    private record Unrecorded(
            OutgoingMessage head, CachedMessage content, long expiresAtMillis, BooleanSupplier isOfSession) {}

    SessionOutput(
            EventLoopDelivery loop,
            SessionOwner owner,
            Outlet outlet,
            Receiver receiver,
            SessionWriter writer,
            ReceiptReporter receipts) {
        this.loop = loop;
        this.owner = owner;
        this.receipts = receipts;
        this.outlet = outlet;
        this.receiver = receiver;
        this.writer = writer;
        this.meters = loop.meters;
        this.tracer = receiver.isClient() ? loop.tracer : Tracer.NONE;
    }

    /**
     * Writes a message, or keeps it until {@link #record}. A message of any QoS stays behind those that wait. It also
     * waits for the PUBACK of a message that it may answer.
     * See {@code AnswerHoldTest#anAnswerFollowsThePubAckAndHurriesTheWrite}.
     */
    void write(OutgoingMessage message) {
        mustRecord |= message.qos() == Qos.EXACTLY_ONCE && writer.isStored();
        if (unrecorded != null || mustRecord || awaitsAck()) {
            keep(message, () -> true);
        } else {
            writeRecorded(message);
        }
    }

    /**
     * Writes a message when all is recorded, such as one that the store is moving to this session.
     *
     * @param isOfSession asked then; false if the message turns out to belong to another session, or the client has it
     */
    void writeWhenMoved(OutgoingMessage message, BooleanSupplier isOfSession) {
        mustRecord = true;
        keep(message, isOfSession);
    }

    private void keep(OutgoingMessage message, BooleanSupplier isOfSession) {
        if (unrecorded == null) {
            unrecorded = new ArrayDeque<>(2);
        }
        CachedMessage content = loop.cache.keep(message.message(), message.source());
        unrecorded.add(
                new Unrecorded(message.with(content.head()), content, message.endOfWait(loop.host), isOfSession));
        unrecordedBytes += message.message().weight();
    }

    /** Writes a message for the first time that is recorded already. No other may be waiting. */
    void writeRecorded(OutgoingMessage message) {
        count(message);
        send(message);
    }

    /** Writes a message in flight again, which is recorded already. */
    void repeat(OutgoingMessage message) {
        meters.redelivered.increment();
        trace(message);
        send(message);
    }

    private void send(OutgoingMessage message) {
        if (beforeSend != null) {
            beforeSend.accept(message.source());
        }
        largestSent = Math.max(largestSent, message.message().weight());
        // The next message of the client may answer this message, and must then be stored after it. Its own messages
        // are in order anyway (QueueDeliveryTest#tellsOfASentMessageOnlyIfAnotherClientHasPublishedIt).
        if (!receiver.id().equals(message.message().publisher())) {
            hasSentForeign = true;
            foreignSentAtNanos = loop.host.nanos();
        }
        sentMessages++;
        sentPayloadBytes += message.message().payload().size();
        outlet.send(message);
        receipts.sent(message);
    }

    /** How long ago the receiver was sent a message of another publisher; null if not since the last call. */
    @Nullable
    Duration takeSentForeign() {
        Duration ago = hasSentForeign ? Duration.ofNanos(loop.host.nanos() - foreignSentAtNanos) : null;
        hasSentForeign = false;
        return ago;
    }

    /** The size of the largest message since the last call, in bytes. */
    int takeLargestSent() {
        int largest = largestSent;
        largestSent = 0;
        return largest;
    }

    void repeatRelease(int packetId) {
        outlet.sendRelease(packetId);
    }

    private void count(OutgoingMessage message) {
        // The message of a group is counted when a member gets it (SharedGroupTest#aMessageOfAGroupIsCountedOnce).
        if (receiver.isClient()) {
            meters.delivered(message.qos()).increment();
            trace(message);
        }
    }

    private void trace(OutgoingMessage sent) {
        if (tracer.isActive()) {
            tracer.add(TraceStep.ofPublish(
                    TraceStep.Kind.SENT, receiver.id(), sent.message().topic(), sent.qos(), sent.packetId()));
        }
    }

    void flush() {
        outlet.flush();
    }

    /** Whether messages wait. The session must deliver nothing then. */
    boolean isWaiting() {
        return unrecorded != null;
    }

    /**
     * Records the messages that wait, sends them and runs the callback.
     *
     * @param onExpired gets a message that is not sent, because its lifetime has ended while it waited
     */
    void record(Consumer<OutgoingMessage> onExpired, Runnable onSent) {
        afterAck(() -> {
            // Messages that have waited only for a PUBACK need no write, so they go on without the metadata
            // (QueueDeliveryTest#aMessageThatWaitsOnlyForAPubAckNeedsNoWrite).
            if (mustRecord) {
                writer.flush(() -> sendRecorded(onExpired, onSent));
            } else {
                sendRecorded(onExpired, onSent);
            }
        });
    }

    /** Whether a new message may answer one of the client that has no PUBACK yet. */
    boolean awaitsAck() {
        return awaitedAck != null && awaitedAck.holdsBack();
    }

    /** Runs a task when the messages that were found so far cannot overtake a PUBACK; perhaps at once. */
    void afterAck(Runnable task) {
        if (awaitedAck == null) {
            task.run();
        } else {
            awaitedAck.after(task);
        }
    }

    /** A message for the client is on its way. */
    void hurryAck() {
        if (awaitedAck != null) {
            awaitedAck.hurry();
        }
    }

    private void sendRecorded(Consumer<OutgoingMessage> onExpired, Runnable onSent) {
        while (unrecorded != null && !unrecorded.isEmpty()) {
            CachedMessage content = unrecorded.element().content;
            Message whole = content.get();
            // The memory budget has evicted the payload during the wait. The earlier messages go out, and the later
            // ones wait until it is read again (EvictionTest#evictedMessagesArriveWholeAndInOrder).
            if (whole == null) {
                outlet.flush();
                reread(content, () -> sendRecorded(onExpired, onSent));
                return;
            }
            Unrecorded next = unrecorded.remove();
            if (next.isOfSession.getAsBoolean()) {
                writeUnlessExpired(next.head.with(whole), next.expiresAtMillis, onExpired);
            }
            content.release();
        }
        if (unrecorded != null) { // otherwise the session has ended
            dropUnrecorded();
            outlet.flush();
            onSent.run();
        }
    }

    /**
     * Like {@link #writeRecorded}, for a message that may have expired while it waited: see
     * {@link OutgoingMessage#endOfWait}. A named queue may take expired messages, to make dead letters of them.
     * See {@code QueueDeliveryTest#aMessageThatExpiresWhileItWaitsGoesOnlyToAnOutletThatTakesExpiredOnes}.
     */
    void writeUnlessExpired(OutgoingMessage message, long expiresAtMillis, Consumer<OutgoingMessage> onExpired) {
        if (Expiry.hasPassed(expiresAtMillis, loop.host) && !outlet.takesExpired()) {
            onExpired.accept(message);
        } else {
            writeRecorded(message);
        }
    }

    private void reread(CachedMessage evicted, Runnable then) {
        // The broker has deleted the message too. It is recorded as in flight, so the next connection drops and reports
        // it.
        if (evicted.isGone()) {
            owner.fail(new GatewayException(
                    GatewayException.Category.RETRY, "a message was deleted before it could be sent"));
        } else {
            evicted.read(loop.executor, () -> !closed, () -> PortCall.run(then, owner));
        }
    }

    /**
     * Whether the receiver takes further messages. Waiting messages are not in the socket yet, but count against its
     * room. Otherwise a whole batch of large messages would gather behind one write.
     * See {@code QueueDeliveryTest#messagesThatWaitForTheirRecordTakeNoMoreRoomThanTheSocketHas}.
     */
    boolean isWritable() {
        return outlet.isWritable() && (unrecorded == null || unrecordedBytes <= outlet.writableBytes());
    }

    /** See {@link Outlet#takesFrom}. */
    boolean takesFrom(String broker) {
        return outlet.takesFrom(broker);
    }

    /** Whether the receiver does not take what was written. */
    boolean isCongested() {
        return !outlet.isWritable();
    }

    long writableBytes() {
        return Math.max(0, outlet.writableBytes() - unrecordedBytes);
    }

    /** See {@link Outlet#mayHaveUnreadAcknowledgements}. */
    boolean mayHaveUnreadAcknowledgements() {
        return outlet.mayHaveUnreadAcknowledgements();
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        dropUnrecorded();
    }

    private void dropUnrecorded() {
        if (unrecorded != null) {
            unrecorded.forEach(each -> each.content.release());
        }
        unrecorded = null;
        unrecordedBytes = 0;
        mustRecord = false;
    }
}
