// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;

/**
 * Messages that have their packet ids, but wait for room in the window [MQTT5-3.3.4-9]. With a full window of QoS 2,
 * each message would wait for two writes: that of a PUBREC, and after the PUBCOMP its own. So the write of the PUBREC
 * also records the message that will take the place, which is sent as soon as the PUBCOMP arrives.
 * See {@code RecordedAheadTest#aWindowNeedsOneWrite_MQTT5_3_3_4_9}.
 *
 * <p>The session store has these messages as in flight. Messages of QoS 0 of the same queues wait between them, and so
 * do all later messages of QoS 0. Keeps at most one window of QoS 0, and one of higher QoS. Event loop only; ends with
 * the session.
 */
final class RecordedAhead {

    private final DeliveryContext context;
    private final Inflight inflight;
    private final BiConsumer<Delivery, Omission> onDropped;
    private final Consumer<OutgoingMessage> onExpired;
    private final Runnable onEmpty;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /** Sources that must wait with a message of QoS 0, because a whole window of such messages waits here. */
    private final Map<MessageSource, Runnable> heldUp = new LinkedHashMap<>(0);

    private int atMostOnce;
    private boolean isScheduled;
    private boolean isRereading;

    private static final class Waiting {
        final OutgoingMessage head;
        final CachedMessage content;
        final long expiresAtMillis;
        boolean mustBeRecorded;
        boolean awaitsAck;

        Waiting(OutgoingMessage head, CachedMessage content, long expiresAtMillis) {
            this.head = head;
            this.content = content;
            this.expiresAtMillis = expiresAtMillis;
        }

        boolean isAtMostOnce() {
            return head.qos() == Qos.AT_MOST_ONCE;
        }
    }

    /** @param onDropped gets a message in flight that the broker has deleted meanwhile */
    RecordedAhead(
            DeliveryContext context,
            Inflight inflight,
            BiConsumer<Delivery, Omission> onDropped,
            Consumer<OutgoingMessage> onExpired,
            Runnable onEmpty) {
        this.context = context;
        this.inflight = inflight;
        this.onDropped = onDropped;
        this.onExpired = onExpired;
        this.onEmpty = onEmpty;
    }

    /** A message of QoS 1 or 2 must be in flight already, and the writer must have it. */
    void add(OutgoingMessage message) {
        CachedMessage content = context.loop.cache.keep(message.message(), message.source());
        Waiting next = new Waiting(message.with(content.head()), content, message.endOfWait(context.loop.host));
        waiting.add(next);
        atMostOnce += next.isAtMostOnce() ? 1 : 0;
        // The message may answer a message of the client, and must follow that PUBACK
        // (QueueDeliveryTest#aMessageThatIsRecordedAheadWaitsForAPubAck).
        if (context.output.awaitsAck()) {
            next.awaitsAck = true;
            context.output.afterAck(() -> {
                next.awaitsAck = false;
                proceed();
            });
        }
        // Another PUBCOMP can make room before this message is recorded. Sent then, it would come twice after a crash
        // (RecordedAheadTest#aMessageWaitsForItsRecordAlsoIfTheWindowHasRoom).
        if (message.qos() == Qos.EXACTLY_ONCE) {
            next.mustBeRecorded = true;
            context.writer.flush(() -> {
                next.mustBeRecorded = false;
                send();
            });
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean hasMessagesOf(QueueName queue) {
        for (Waiting each : waiting) {
            if (each.head.source() instanceof Delivery.Queued queued
                    && queued.queue().equals(queue)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a further message of QoS 0 must stay in its queue. */
    boolean isFullOfAtMostOnce() {
        return atMostOnce >= context.receiver.window();
    }

    /** Wakes a source once, when waiting messages have been sent. */
    void wakeAfterSend(MessageSource source, Runnable wake) {
        heldUp.put(source, wake);
    }

    boolean hasAtMostOnce() {
        return atMostOnce > 0;
    }

    /**
     * Before a move, lets the messages of QoS 0 overtake the others. Their queues have passed them and they are not in
     * flight, so the next gateway would never send them.
     * See {@code RecordedAheadTest#theyMoveWithAClientThatDoesNotAnswer}.
     */
    void sendAtMostOnce() {
        for (Waiting each : List.copyOf(waiting)) {
            Message whole = each.isAtMostOnce() ? each.content.get() : null;
            if (whole != null && waiting.remove(each)) {
                atMostOnce--;
                context.output.write(each.head.with(whole));
                each.content.release();
            }
        }
        context.output.flush();
        wakeSources();
    }

    List<Integer> packetIds() {
        return waiting.stream()
                .filter(each -> !each.isAtMostOnce())
                .map(each -> each.head.packetId())
                .toList();
    }

    /** The window or the outlet may have room. Waits for the other packets of the read, so that they share a flush. */
    void proceed() {
        if (!isScheduled && maySend()) {
            isScheduled = true;
            context.execute(() -> {
                isScheduled = false;
                send();
            });
        }
    }

    private boolean maySend() {
        Waiting first = waiting.peek();
        return first != null
                && !first.mustBeRecorded
                && !first.awaitsAck
                && !isRereading
                // The waiting messages are in flight, but the client does not count them yet.
                && (first.isAtMostOnce() || inflight.room(waiting.size() - atMostOnce) > 0)
                && !context.isClosed()
                // The messages that wait in the output are older.
                && !context.output.isWaiting()
                && !context.output.isCongested();
    }

    private void send() {
        if (!maySend()) {
            return;
        }
        do {
            sendFirst();
        } while (maySend());
        context.output.flush();
        wakeSources();
    }

    private void wakeSources() {
        heldUp.values().forEach(Runnable::run);
        heldUp.clear();
        // The window has reported no room as long as a message waited here.
        if (waiting.isEmpty()) {
            onEmpty.run();
        }
    }

    private void sendFirst() {
        Waiting first = waiting.element();
        Message whole = first.content.get();
        // The memory budget has evicted the payload during the wait. If the broker has deleted it too, it is dropped
        // below.
        if (whole == null && !first.content.isGone()) {
            isRereading = true;
            context.reread(first.content, () -> {
                isRereading = false;
                send();
            });
            return;
        }
        waiting.remove();
        atMostOnce -= first.isAtMostOnce() ? 1 : 0;
        // A client can acknowledge a packet id that it was not sent yet. The message is not sent then: after its
        // PUBREL, the id would stay in use at the client
        // (QueueDeliveryTest#aMessageThatIsRecordedAheadIsNotSentAfterItsPubRec).
        Delivery delivery = inflight.get(first.head.packetId());
        if (whole == null) {
            context.meters.gone(first.head.source()).increment();
            if (delivery != null) {
                onDropped.accept(delivery, Omission.NOT_REPEATED);
            }
        } else if (first.isAtMostOnce() || (delivery != null && !delivery.released())) {
            context.output.writeUnlessExpired(first.head.with(whole), first.expiresAtMillis, onExpired);
        }
        first.content.release();
    }

    void close() {
        waiting.forEach(each -> each.content.release());
        waiting.clear();
        atMostOnce = 0;
    }
}
