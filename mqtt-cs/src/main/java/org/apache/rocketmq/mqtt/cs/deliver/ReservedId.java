// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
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
 * need not wait for a write. The write of a PUBREC stores the reservation, which names the message by its
 * {@link Serial}. No other message gets the id.
 *
 * <p>After a crash, the client may have the message, and the session does not know. So the next connection
 * <em>inherits</em> the reservation, which ends only when the message is sent with its id, or certainly will not be
 * sent. In the second case the client gets a PUBREL [MQTT-4.3.3-2], or the id is retired. See ADR 050. Event loop only;
 * ends with the session.
 */
final class ReservedId {
    private static final SessionField FIELD = SessionField.RESERVED_ID;
    private static final int ID_BITS = 16;

    private final DeliveryContext context;
    private final Inflight inflight;
    private final BooleanSupplier isAllowed;
    private final Consumer<Delivery> onUnused;

    /** The message that has the id; null if none has. */
    private @Nullable Expected owner;

    /** Whether the reservation of {@link #owner} is stored. */
    private boolean isWritten;

    /** Null unless the reservation is that of an earlier connection. */
    private @Nullable Absence inheritedAfter;

    /** The last message that was written to the field; null if the session has no such field. */
    private @Nullable Expected inField;

    /** The successor of the last message of QoS 2. */
    private @Nullable Expected next;

    /** Whether the last message of QoS 2 was the successor of the one before it. */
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
     * @param onUnused gets an id that the client may have, for a message that is not sent
     */
    ReservedId(DeliveryContext context, Inflight inflight, BooleanSupplier isAllowed, Consumer<Delivery> onUnused) {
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
            // The last connection has sent the message, and recorded it afterwards. It is sent again like any message
            // in flight (ReservedIdTest#aMessageThatWasRecordedEndsItsReservationAfterACrash).
            if (state.inflight().stream().anyMatch(sent -> sent.packetId() == packetId)) {
                clear();
            } else {
                owner = inField;
                inheritedAfter = absence;
                inflight.reserveInherited(packetId);
                // The subscription has ended or is forbidden now, so no queue will find the message.
                if (!subscribed.contains(owner.queue)) {
                    unsubscribed(owner.queue);
                }
            }
        }
    }

    /**
     * Reserves an id for the successor of the last message. To be called before the write of a PUBREC.
     *
     * <p>Where several publishers take turns, the guess would mostly be wrong, so the last guess must have been right.
     * See {@code ReservedIdTest#anotherSeriesReplacesTheReservationOnlyWithItsSecondMessage}. An inherited reservation
     * stays, because the client may have its message.
     */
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
        // The field keeps a value for each key, and the next connection must find only one.
        if (inField != null && !inField.key().equals(wanted.key())) {
            context.writer.add(FIELD.removal());
        }
        owner = wanted;
        inField = wanted;
        isWritten = false;
        context.writer.add(FIELD.put(wanted.key(), wanted.serial.number() << ID_BITS | inflight.reservedId()));
        // The reservation may have been replaced or withdrawn during the write.
        context.writer.flush(() -> isWritten |= wanted.equals(owner));
    }

    boolean isInherited() {
        return inheritedAfter != null;
    }

    /**
     * Whether an earlier connection may have sent the message with the reserved id. The message then keeps QoS 2, and
     * has DUP. A message that was stored after the client came back cannot have been sent.
     * See {@code ReservedIdTest#aMessageFromAfterTheReconnectIsNoRepeat}.
     */
    boolean mayHaveSent(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        return inheritedAfter != null
                && isOwner(message, source, overlaps)
                && inheritedAfter.mayEndBehind(source.place(), source.broker());
    }

    /**
     * A message is about to be sent with QoS 2. Ends the reservation if the message gets the id, and returns whether it
     * does. In each case, its successor is expected next.
     */
    boolean assignTo(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        // An inherited id always goes to its message, which the client may have. A new reservation must be stored, or a
        // crash would forget the id (ReservedIdTest#aReservationIsNotUsedBeforeItIsWritten). It serves one subscription
        // only, so that the next connection has one queue to search
        // (ReservedIdTest#aMessageForTwoSubscriptionsIsRecordedFirst). Without a lease, the next connection may have
        // begun already, and would not wait for this one
        // (QueueDeliveryTest#aReservedIdIsNeitherUsedNorRenewedWhileThatIsNotAllowed).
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
                // a carried copy may be at another broker than its original
                && (expected.broker.equals(source.broker())
                        || LmqNames.isCarried(source.queue().value()))
                && (expected.queue.equals(source.queue()) || overlaps.contains(expected.queue));
    }

    /**
     * The queue has passed a message without sending it, and the writer knows that. If it is the expected message, the
     * client may have it from the last connection, and needs a PUBREL.
     * See {@code ReservedIdTest#anOmittedMessageReleasesItsId_MQTT_4_3_3_2}.
     */
    void omitted(Message message, Delivery.Queued source) {
        if (isOwner(message, source, List.of())) {
            endInherited(source.place());
        }
    }

    /**
     * The queue sends a message in its turn. A later message of the same series shows that the broker lacks the
     * expected one. See {@code ReservedIdTest#aLaterMessageOfTheSeriesReleasesTheId_MQTT_4_3_3_2}. The numbers of
     * another series show nothing. See {@code ReservedIdTest#aHigherNumberOfAnotherSeriesDoesNotReleaseTheId}.
     */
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

    /**
     * Ends the search when the queue has passed a message from after the absence. Earlier connections were sent no such
     * message, so the expected one would have come before it.
     * See {@code ReservedIdTest#aLaterMessageOfTheQueueReleasesTheIdOfAnMqtt5Client_MQTT_4_3_3_2}. Other queues show
     * nothing. See {@code ReservedIdTest#messagesOfAnotherQueueSayNothingOfAnInheritedReservation}.
     */
    void moved(SessionWriter.QueueProgress source) {
        if (inheritedAfter != null
                && searches(source.queue(), source.broker())
                && !inheritedAfter.mayEndBehind(source.sentUpTo() - 1, source.broker())) {
            notFound(source.sentUpTo() - 1);
        }
    }

    /**
     * The message was never published, unless the broker has lost it. So the client hardly has the id, and some
     * libraries close their connection at such a PUBREL. The id is retired instead.
     * See {@code ReservedIdTest#theIdOfAMessageThatWasNeverPublishedGetsNoPubRelAndNoOtherMessage}. A client of MQTT
     * 5.0 gets the PUBREL anyway: the protocol has an answer for an unknown id, and a known id would count against its
     * Receive Maximum for ever.
     */
    private void notFound(long passed) {
        if (context.receiver.limitsResends()) {
            endInherited(passed);
            return;
        }
        owner = null;
        inheritedAfter = null;
        context.writer.add(inflight.retire(inflight.reservedId()));
        clear();
    }

    /**
     * No queue will find the message any more, so an inherited id gets its PUBREL.
     * See {@code ReservedIdTest#anUnsubscribeReleasesTheId_MQTT_4_3_3_2}.
     */
    void unsubscribed(QueueName queue) {
        withdraw(queue);
        if (owner != null && owner.queue.equals(queue)) {
            endInherited(0);
        }
    }

    /**
     * The subscription changes its QoS or ends. If its reservation stayed and the gateway crashed, the next connection
     * would send that message with QoS 2, above the granted QoS [MQTT-3.8.4-6].
     * See {@code ReservedIdTest#aChangeOfTheQosWithdrawsTheReservation_MQTT_3_8_4_6}. An inherited reservation stays,
     * because the client may have its message. See {@code ReservedIdTest#theRepeatKeepsItsQos}.
     */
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

    /**
     * Sends the PUBREL of an unused id when all earlier messages of QoS 2 have their PUBRECs. Most clients hand a
     * message to the application at its PUBREL. If the client does have the message, an earlier PUBREL would change the
     * order [MQTT-4.6.0-5]. See {@code ReservedIdTest#thePubRelOfAnUnusedIdFollowsThatOfAnEarlierMessage_MQTT_4_6_0_5}.
     */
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

    /**
     * For the end of the connection, whose other last changes have the message if it was sent. An inherited reservation
     * is still open, and stays for the next connection.
     * See {@code ReservedIdTest#anInheritedReservationOutlastsTheConnection}.
     */
    List<SessionChange> cancel() {
        return inField == null || inheritedAfter != null ? List.of() : List.of(FIELD.removal());
    }
}
