// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.rocketmq.mqtt.common.internal.topic.ReservedKeys;
import org.apache.rocketmq.mqtt.common.internal.topic.RestoredKeys;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Ack;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Publish;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * The packet ids of the QoS 2 messages that a client has sent and not released, and the keys under which they are stored.
 *
 * <p>A message of QoS 2 is stored once, however often the client sends it before PUBREL [MQTT-4.3.3-2]. A persistent
 * session records the packet id, and the key under which the message is stored, before the message; and the PUBREL
 * before its answer. So the message is stored once even if the gateway crashes in between, and the client continues at
 * another one. The write of a PUBREL also reserves the next packet id with a key, so that its message need not wait.
 *
 * <p>Event loop only; ends with the session.
 */
final class ReceivedPacketIds {

    private static final int LAST_PACKET_ID = 65_535;
    private static final Pattern KEY_WITH_CHECKSUM = Pattern.compile("\\d+-\\d+-(\\p{XDigit}+)");

    private final ClientConnection connection;
    private final SessionWriter writer;
    private final long epoch;
    final AckQueue pubRecs;
    /** Packet ids of QoS 2 messages that this connection received and the client has not released. */
    private final BitSet unreleased = new BitSet(0);
    /** The same of earlier connections, with the keys of the messages, which may be stored. Only shrinks. */
    private Map<Integer, String> earlierUnreleased = Collections.emptyMap();

    private long keys;

    /** Of the last new message of QoS 2; -1 before the first. */
    private int lastPacketId = -1;

    /** The packet id that the next message of QoS 2 will probably have; 0 if the ids follow no known rule. */
    private int expectedPacketId;

    /** Null unless the expected packet id is recorded ahead of its message. */
    private @Nullable Reservation reservation;

    /** Answers that wait until a packet id is recorded as free. */
    private int forgetting;

    /**
     * A packet id that is recorded before its message has come. After a crash, the next gateway cannot tell whether the
     * message came, so it searches for a message with this packet id.
     * See {@code ReservedPacketIdTest#aMessageIsStoredOnceThroughACrash_MQTT_4_3_3_2}.
     */
    private record Reservation(int packetId, String key, CompletionStage<Void> recorded) {}

    /**
     * @param isNew false if an earlier connection has received the message, so that it may be stored
     * @param recorded completes when the session has the packet id; null if nothing must be written
     */
    record Received(String key, boolean isNew, @Nullable CompletionStage<Void> recorded) {}

    ReceivedPacketIds(ClientConnection connection, SessionWriter writer, long epoch) {
        this.connection = connection;
        this.writer = writer;
        this.epoch = epoch;
        this.pubRecs = new AckQueue(connection, PacketType.PUBREC);
    }

    void resume(Map<Integer, String> keysByPacketId) {
        earlierUnreleased = new LinkedHashMap<>(keysByPacketId);
    }

    /** The last gateway of this connection has stored the message. */
    void arrive(int packetId) {
        unreleased.set(packetId);
        earlierUnreleased.remove(packetId);
    }

    List<Integer> ofThisConnection() {
        return unreleased.stream().boxed().toList();
    }

    int countOfThisConnection() {
        return unreleased.cardinality();
    }

    int count() {
        return earlierUnreleased.size() + unreleased.cardinality();
    }

    boolean isOfThisConnection(int packetId) {
        return unreleased.get(packetId);
    }

    boolean isOfEarlierConnection(int packetId) {
        return earlierUnreleased.containsKey(packetId);
    }

    Received add(Publish publish) {
        int packetId = publish.packetId();
        unreleased.set(packetId);
        String earlierKey = earlierUnreleased.remove(packetId);
        // The client repeats a message of an earlier connection. With the same key, the store finds the first copy.
        if (earlierKey != null && !isAnotherMessage(earlierKey, publish)) {
            return new Received(completeKey(RestoredKeys.unmarked(earlierKey), publish), false, null);
        }
        Reservation reserved = takeReservation(packetId);
        if (reserved != null) {
            return new Received(completeKey(reserved.key, publish), true, reserved.recorded);
        }
        // No later connection resumes a clean session, so its packet ids need no record.
        if (!writer.isStored()) {
            return new Received(newKey(), true, null);
        }
        String key = ReservedKeys.reserve(newKey()) + checksumOf(publish);
        return new Received(key, true, record(packetId, key));
    }

    /**
     * A device loses its power between PUBREC and PUBREL, and counts its packet ids from the start again. Its next
     * message then has the unreleased id. If we took it for a repetition, it would be acknowledged and dropped.
     * See {@code ReservedPacketIdTest#afterARebootAnotherMessageWithAnOpenPacketIdIsNew}.
     *
     * <p>Some clients never set DUP, so the content must differ too. Reserved keys, and keys in old stored sessions, have
     * no checksum to compare. See {@code ReservedPacketIdTest#aMessageWithDupOrTheSameContentIsARepeat_MQTT_4_3_3_2}.
     *
     * <p>After a restore, the client may have finished the message long ago. Then each of the two signs is enough, because a
     * second copy is better than a loss. See {@code ReservedPacketIdTest#afterARestoreARepeatNeedsDupAndTheSameContent}.
     */
    private static boolean isAnotherMessage(String earlierKey, Publish publish) {
        Matcher parts = KEY_WITH_CHECKSUM.matcher(RestoredKeys.unmarked(earlierKey));
        boolean hasOtherContent = parts.matches() && !parts.group(1).equals(checksumOf(publish));
        return RestoredKeys.isMarked(earlierKey)
                ? !publish.dup() || hasOtherContent
                : !publish.dup() && hasOtherContent;
    }

    private String newKey() {
        return epoch + "-" + keys++; // epochs are unique
    }

    /**
     * Adds a checksum of the message to a reserved key. Metadata from an old image of a disk can have a reservation
     * that another message has used since. With the bare key, the search would find that message, and the new message
     * would be dropped. DUP cannot tell them apart, because some clients never set it.
     * See {@code ReservedPacketIdTest#aReservationInAnOldImageOfTheMetadataHidesNoNewMessage}.
     */
    private String completeKey(String key, Publish publish) {
        if (!ReservedKeys.isReserved(key)) {
            return key;
        }
        String complete = key + checksumOf(publish);
        writer.add(
                new SessionChange.Received(publish.packetId(), complete)); // usually the PUBREL replaces it unwritten
        return complete;
    }

    private static String checksumOf(Publish publish) {
        CRC32C checksum = new CRC32C();
        checksum.update(publish.topic().value().getBytes(StandardCharsets.UTF_8));
        checksum.update(0); // no topic contains it
        checksum.update(publish.payload().bytes());
        return Long.toHexString(checksum.getValue());
    }

    private CompletionStage<Void> record(int packetId, String key) {
        writer.add(new SessionChange.Received(packetId, key));
        return writer.flush();
    }

    /** Returns the reservation of a new message, if it has one. Clients count their packet ids up, or repeat one. */
    private @Nullable Reservation takeReservation(int packetId) {
        int stride = packetId - lastPacketId;
        expectedPacketId = (stride == 0 || stride == 1) && packetId + stride <= LAST_PACKET_ID ? packetId + stride : 0;
        lastPacketId = packetId;
        Reservation taken = reservation;
        if (taken != null && taken.packetId == packetId) {
            reservation = null;
            return taken;
        }
        cancelReservation().forEach(writer::add);
        return null;
    }

    /** Records the packet id that the next message will probably have, with the write of a PUBREL. */
    private void reserve() {
        // The record would replace the key of an unreleased message with that packet id, and a repetition of that
        // message would then be stored again. So the id must be free, also of earlier connections.
        // (ReservedPacketIdTest#aReservationDoesNotReplaceTheKeyOfAnUnreleasedMessage_MQTT_4_3_3_2)
        if (writer.isStored()
                && reservation == null
                && expectedPacketId != 0
                && !unreleased.get(expectedPacketId)
                && earlierUnreleased.isEmpty()) {
            String key = ReservedKeys.reserve(newKey());
            reservation = new Reservation(expectedPacketId, key, record(expectedPacketId, key));
        }
    }

    /**
     * A crash has left reservations in the session. A client repeats its old messages before it sends new messages
     * [MQTT-4.6.0-1], so when it releases a new message, these reservations were never used. If they stayed, no further
     * packet id would be reserved.
     * See {@code ReservedPacketIdTest#aReservationThatACrashHasLeftEndsWhenANewMessageIsReleased}.
     */
    private void forgetEarlierReservations() {
        earlierUnreleased.forEach((packetId, key) -> {
            if (ReservedKeys.isReserved(key)) {
                writer.add(new SessionChange.Forgotten(packetId));
            }
        });
        earlierUnreleased.values().removeIf(ReservedKeys::isReserved);
    }

    /** Returns the change that frees a reserved packet id. No message was stored with its key. */
    List<SessionChange> cancelReservation() {
        Reservation unused = reservation;
        reservation = null;
        return unused == null ? List.of() : List.of(new SessionChange.Forgotten(unused.packetId));
    }

    /** Frees the packet id [MQTT-4.3.3-2]. An unknown id is answered too, because the first PUBCOMP may be lost. */
    void onPubRel(int packetId) {
        // Only after this connection has had a new message. Until then, the client may still be repeating old messages.
        if (lastPacketId != -1 && unreleased.get(packetId)) {
            forgetEarlierReservations();
        }
        boolean isKnown = earlierUnreleased.containsKey(packetId) || unreleased.get(packetId);
        Ack answer =
                new Ack(PacketType.PUBCOMP, packetId, isKnown ? ReasonCode.SUCCESS : ReasonCode.PACKET_ID_NOT_FOUND);
        forget(packetId, () -> connection.send(answer));
        if (isKnown) {
            reserve();
        }
    }

    /**
     * Frees the packet id of a message of QoS 2. A persistent session records that before the callback, which answers the
     * client, because the client may use the id for another message on its next connection.
     */
    void forget(int packetId, Runnable onForgotten) {
        boolean isKnown = earlierUnreleased.remove(packetId) != null || unreleased.get(packetId);
        unreleased.clear(packetId);
        if (isKnown) {
            writer.add(new SessionChange.Forgotten(packetId));
        } else if (forgetting == 0) {
            // An unknown id is answered at once only if no write is under way. Otherwise this may be a repeated PUBREL,
            // and its PUBCOMP would free the id before the metadata does.
            // (MetadataOutageTest#aRepeatedPubRelIsNotAnsweredBeforeTheFirstIsStored)
            onForgotten.run();
            return;
        }
        forgetting++;
        writer.flush(() -> {
            forgetting--;
            onForgotten.run();
        });
    }
}
