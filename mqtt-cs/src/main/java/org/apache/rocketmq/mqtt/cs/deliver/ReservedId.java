// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * The packet id that a stored session has reserved for the message of QoS 2 that it expects next, so that this message
 * need not wait for a write. The write of a PUBREC stores the reservation, which names the message by its {@link Serial}.
 * No other message gets the id.
 *
 * <p>After a crash, the client may have the message, and the session does not know. So an inherited reservation ends only
 * when the message is sent with its id, or certainly will not be sent: then the client gets a PUBREL [MQTT-4.3.3-2], or the id is retired. See
 * ADR 050. Event loop only; ends with the session.
 */
final class ReservedId {
    private static final SessionField FIELD = SessionField.RESERVED_ID;
    private static final int ID_BITS = 16;

    private final DeliveryContext context;
    private final Inflight inflight;
    private final BooleanSupplier isAllowed;
    private final boolean mayRetire;
    private final Consumer<Delivery> onUnused;

    /** The message that has the id; null if none has. */
    private @Nullable Expected owner;

    private boolean isWritten;

    /** Null unless the reservation is that of an earlier connection. */
    private @Nullable Absence inheritedAfter;

    /** The last message that was written to the field; null if the session has no such field. */
    private @Nullable Expected inField;

    /** The successor of the last message of QoS 2, and whether that message was expected too. */
    private @Nullable Expected next;

    private boolean isSteady;

    /** Null unless an inherited reservation has ended, and its PUBREL waits. */
    private @Nullable Unused unused;

    /** @param earlier the messages of QoS 2 without a PUBREC at that time */
    private record Unused(Delivery.Queued source, List<Delivery> earlier) {}

    /**
     * In the field, the key has the series, the queue and the broker, which alone can contain a space. The value has the
     * number and the packet id.
     */
    private record Expected(Serial serial, String broker, QueueName queue) {

        static Expected of(String key, long value) {
            String[] parts = key.split(" ", 3);
            return new Expected(new Serial(parts[0], value >>> ID_BITS), parts[2], new QueueName(parts[1]));
        }

        String key() {
            return serial.series() + ' ' + queue.value() + ' ' + broker;
        }

        boolean isIn(QueueName lightQueue, String atBroker) {
            return queue.equals(lightQueue) && broker.equals(atBroker);
        }
    }

    /**
     * @param isAllowed whether a reservation may be made, and a message be sent without a write
     * @param mayRetire whether the session may store {@link RetiredIds}
     * @param onUnused gets an id that the client may have, for a message that is not sent
     */
    ReservedId(
            DeliveryContext context,
            Inflight inflight,
            BooleanSupplier isAllowed,
            boolean mayRetire,
            Consumer<Delivery> onUnused) {
        this.mayRetire = mayRetire;
        this.context = context;
        this.inflight = inflight;
        this.isAllowed = isAllowed;
        this.onUnused = onUnused;
    }

    /** To be called when the subscriptions are resumed, and before any message is sent. */
    void inherit(SessionState state, Absence absence, List<QueueName> subscribed) {
        for (Map.Entry<String, Long> field : FIELD.valuesIn(state).entrySet()) {
            int packetId = (int) (field.getValue() & 0xFFFF);
            inField = Expected.of(field.getKey(), field.getValue());
            if (state.inflight().stream().anyMatch(sent -> sent.packetId() == packetId)) {
                clear(); // the message was recorded
            } else {
                owner = inField;
                inheritedAfter = absence;
                inflight.reserveInherited(packetId);
                if (!subscribed.contains(owner.queue)) {
                    unsubscribed(owner.queue);
                }
            }
        }
    }

    /** To be called before the write of a PUBREC. */
    void reserve() {
        Expected wanted = next;
        if (wanted == null
                || !isSteady
                || wanted.equals(owner)
                || inheritedAfter != null
                || !isAllowed.getAsBoolean()
                || !inflight.reserve()) {
            return;
        }
        if (inField != null && !inField.key().equals(wanted.key())) {
            context.writer.add(FIELD.removal());
        }
        owner = wanted;
        inField = wanted;
        isWritten = false;
        context.writer.add(FIELD.put(wanted.key(), wanted.serial.number() << ID_BITS | inflight.reservedId()));
        context.writer.flush(() -> isWritten |= wanted.equals(owner));
    }

    boolean isInherited() {
        return inheritedAfter != null;
    }

    /** Whether an earlier connection may have sent the message with the reserved id. It then keeps its QoS. */
    boolean mayHaveSent(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        return inheritedAfter != null
                && isOwner(message, source, overlaps)
                && inheritedAfter.mayEndBehind(source.place(), source.broker());
    }

    /**
     * A message is about to be sent with QoS 2. Returns whether it gets the reserved id. A new reservation serves one
     * subscription only, so that no other has to be read before it can end.
     */
    boolean assignTo(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        boolean isOwner = isOwner(message, source, overlaps)
                && (inheritedAfter != null || (isWritten && overlaps.isEmpty() && isAllowed.getAsBoolean()));
        Serial serial = overlaps.isEmpty() ? message.serial() : null;
        isSteady = isOwner || (next != null && next.serial.equals(serial));
        next = serial == null ? null : new Expected(serial.next(), source.broker(), source.queue());
        if (isOwner) {
            owner = null;
            inheritedAfter = null;
        }
        return isOwner;
    }

    private boolean isOwner(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        Expected expected = owner;
        return expected != null
                && expected.serial.equals(message.serial())
                && expected.broker.equals(source.broker())
                && (expected.queue.equals(source.queue()) || overlaps.contains(expected.queue));
    }

    /** The queue has passed a message without sending it, and the writer knows that. */
    void omitted(Message message, Delivery.Queued source) {
        if (isOwner(message, source, List.of())) {
            endInherited(source.place());
        }
    }

    /** The queue sends a message in its turn. One that follows the expected message shows that the broker lacks it. */
    void sends(Message message, Delivery.Queued source) {
        Serial serial = message.serial();
        if (owner != null
                && serial != null
                && owner.isIn(source.queue(), source.broker())
                && serial.series().equals(owner.serial.series())
                && serial.number() > owner.serial.number()) {
            endInherited(source.place() - 1);
        }
    }

    /** Whether the queue must read each message, to find the one that the client may have. */
    boolean searches(QueueName queue, String broker) {
        return inheritedAfter != null && owner != null && owner.isIn(queue, broker);
    }

    /** Earlier connections were sent no message behind the absence. The first one there shows that all before are read. */
    void moved(SessionWriter.QueueProgress source) {
        if (inheritedAfter != null
                && searches(source.queue(), source.broker())
                && !inheritedAfter.mayEndBehind(source.sentUpTo() - 1, source.broker())) {
            notFound(source.sentUpTo() - 1);
        }
    }

    /**
     * The message was never published, unless the broker has lost it. So the client hardly has the id, and some libraries
     * close their connection at such a PUBREL. A client of MQTT 5.0 gets it anyway: the protocol has an answer for an
     * unknown id, and a known one would count against its Receive Maximum for ever.
     */
    private void notFound(long passed) {
        if (!mayRetire || context.receiver.limitsResends()) {
            endInherited(passed);
            return;
        }
        owner = null;
        inheritedAfter = null;
        context.writer.add(inflight.retire(inflight.reservedId()));
        clear();
    }

    void unsubscribed(QueueName queue) {
        withdraw(queue);
        if (owner != null && owner.queue.equals(queue)) {
            endInherited(0);
        }
    }

    /** The subscription changes. After a crash, a reservation would raise its message to QoS 2 [MQTT-3.8.4-6]. */
    void withdraw(QueueName queue) {
        if (next != null && next.queue.equals(queue)) {
            next = null;
        }
        if (inheritedAfter == null && owner != null && owner.queue.equals(queue)) {
            owner = null;
            clear();
        }
    }

    /** @param passed a log position that the queue does not deliver */
    private void endInherited(long passed) {
        Expected unsent = owner;
        if (inheritedAfter != null && unsent != null) {
            owner = null;
            unused = new Unused(
                    new Delivery.Queued(unsent.queue, unsent.broker, -1, passed),
                    inflight.all().stream()
                            .filter(each -> each.qos() == Qos.EXACTLY_ONCE && !each.released())
                            .toList());
            releaseIfDue();
        }
    }

    /** Most clients hand a message over at its PUBREL, so that must follow the PUBREL of earlier ones [MQTT-4.6.0-5]. */
    void releaseIfDue() {
        Unused due = unused;
        if (due != null && due.earlier.stream().noneMatch(inflight::isUnchanged)) {
            unused = null;
            inheritedAfter = null;
            clear();
            onUnused.accept(inflight.addReserved(due.source, 0));
        }
    }

    private void clear() {
        inField = null;
        context.writer.add(FIELD.removal());
    }

    /** For the end of the connection. Its other last changes have the message, if it was sent. */
    List<SessionChange> cancel() {
        return inField == null || inheritedAfter != null ? List.of() : List.of(FIELD.removal());
    }
}
