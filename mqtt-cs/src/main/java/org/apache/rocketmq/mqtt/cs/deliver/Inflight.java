// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.collection.IntObjectHashMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedReference;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Delivery.Source;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The messages of QoS 1 and 2 that one session was sent and has not acknowledged, by packet id. Holds up to one window
 * of messages, and those that a resumed session had in flight. Event loop only.
 *
 * <p>A message that the client ignores makes room in the window ({@link InflightWindow}). An <i>overdue</i> one stays in
 * flight and no longer counts. A <i>moved</i> one is in the client's retry queue, and its packet id stays reserved.
 */
final class Inflight {

    private static final int LAST_PACKET_ID = 65_535;

    /** Most overdue and most moved messages, as a multiple of the window. */
    private static final int OVERDUE_WINDOWS = 8;

    /** Most payload bytes of retained messages in flight, which the next connection reads together. One larger message is allowed. */
    private static final int MAX_RETAINED_BYTES = 512 << 10;

    private final IntObjectHashMap<Sent> deliveries = new IntObjectHashMap<>(4);
    private final IntObjectHashMap<Delivery> overdue = new IntObjectHashMap<>(1);
    private final IntObjectHashMap<Fingerprint> moved = new IntObjectHashMap<>(1);

    /** Ids of messages that went back to their groups when the connection moved. The client still counts them. */
    private Set<Integer> givenBack = Collections.emptySet();

    private final int window;
    private final int maxOverdue;
    private final Gauge gauge;
    private final MemoryBudget budget;
    private int lastId;

    /** See {@link ReservedId}; 0 if there is none. */
    private int reservedId;

    /** Whether the client may have a message with that id. */
    private boolean isReservedIdInherited;

    /** Null if there are none. */
    private @Nullable RetiredIds retired;

    private long bytesInMemory;
    private long retainedBytes;
    private long lastNumber;
    /** The highest number of a message that the client has acknowledged. */
    private long acknowledgedNumber;

    private long acknowledgements;

    /**
     * @param atMillis 0 if an earlier connection sent the message first
     * @param number counts the messages in the order in which they were sent
     */
    private record Sent(Delivery delivery, long atMillis, long number) {}

    /** @param window most messages in flight, 1..65535 */
    Inflight(int window, Gauge gauge, MemoryBudget budget) {
        this.budget = budget;
        this.window = window;
        this.maxOverdue = Math.min(OVERDUE_WINDOWS * window, (LAST_PACKET_ID - window) / 2 - 1); // some ids stay free
        this.gauge = gauge;
    }

    /**
     * How many more messages may be sent.
     *
     * @param unsent messages in flight that do not count, because they were not sent on this connection
     */
    int room(int unsent) {
        // After a crash the client may have the message with the reserved id, and count it in its window. A window of
        // one cannot spare that place: other messages may be before it in the log, and the search would never get there
        // (QueueDeliveryTest#anInheritedIdTakesAPlaceUnlessTheWindowHasOnlyOne).
        int inherited = isReservedIdInherited && window > 1 ? 1 : 0;
        int room = window - deliveries.size() - givenBack.size() - inherited + overdue.size() + unsent;
        // Retired ids leave the largest windows with more places than ids, and nextId would then search for ever
        // (InflightTest#theLargestWindowHasNoRoomForARetiredId).
        return Math.max(0, retired == null ? room : Math.min(room, freePacketIds()));
    }

    int freePacketIds() {
        int keptFree = (reservedId == 0 ? 0 : 1) + (retired == null ? 0 : retired.size());
        return LAST_PACKET_ID - deliveries.size() - moved.size() - givenBack.size() - keptFree;
    }

    void restoreRetired(SessionState state) {
        retired = new RetiredIds(state);
    }

    /** No further message gets the packet id, which may be the reserved one. Returns the change that stores this. */
    SessionChange retire(int packetId) {
        if (packetId == reservedId) {
            reservedId = 0;
            isReservedIdInherited = false;
        }
        retired = retired == null ? new RetiredIds(SessionState.EMPTY) : retired;
        return retired.add(packetId);
    }

    /** Adds a message under an unused packet id [MQTT-2.3.1-1] [MQTT-2.3.1-4]. */
    Delivery add(Qos qos, Source source, long nowMillis) {
        Delivery delivery = new Delivery(nextId(), qos, false, source);
        put(delivery, nowMillis);
        return delivery;
    }

    /**
     * The client may still hold the id of a message that is not in flight here: a moved, given back, reserved or
     * retired id. It would take a new message with that id for a repeat, or its late answer would acknowledge the new
     * message. See {@code InflightTest#aNewMessageGetsNoIdThatTheClientMayStillHold_MQTT_2_3_1_4}.
     */
    private int nextId() {
        do {
            lastId = lastId == LAST_PACKET_ID ? 1 : lastId + 1;
        } while (deliveries.containsKey(keyOf(lastId))
                || moved.containsKey(lastId)
                || givenBack.contains(lastId)
                || lastId == reservedId
                || (retired != null && retired.contains(lastId)));
        return lastId;
    }

    /**
     * Keeps one packet id from {@link #add}. Returns false if the window cannot spare an id, or a place after a crash.
     * See {@code InflightTest#theSmallestAndTheLargestWindowReserveNoId}.
     */
    boolean reserve() {
        if (reservedId == 0 && window > 1 && window < LAST_PACKET_ID && freePacketIds() > 0) {
            reservedId = nextId();
        }
        return reservedId != 0;
    }

    void reserveInherited(int packetId) {
        reservedId = packetId;
        isReservedIdInherited = true;
    }

    int reservedId() {
        return reservedId;
    }

    boolean isInherited(int packetId) {
        return isReservedIdInherited && packetId == reservedId;
    }

    /** Adds a message of QoS 2 under the reserved packet id. */
    Delivery addReserved(Source source, long nowMillis) {
        Delivery delivery = new Delivery(reservedId, Qos.EXACTLY_ONCE, false, source);
        continueBehind(reservedId);
        reservedId = 0;
        isReservedIdInherited = false;
        put(delivery, nowMillis);
        return delivery;
    }

    /** Adds a message that was in flight on the client's last connection. */
    void restore(Delivery delivery) {
        put(delivery, 0);
        continueBehind(delivery.packetId());
    }

    /**
     * The next packet ids follow one that an earlier connection has chosen, so that it is not used again soon. MQTT-C
     * keeps the PUBREC of a completed message in its buffer, and would ignore a new message with that id as a repeat.
     * See {@code InflightTest#packetIdsGoOnBehindAnInheritedReservation}. An id that is before the last one changes
     * nothing. See {@code InflightTest#packetIdsGoOnBehindTheHighestOneInFlight}.
     */
    private void continueBehind(int packetId) {
        if (lastId == 0 || Math.floorMod(packetId - lastId, LAST_PACKET_ID) < LAST_PACKET_ID / 2) {
            lastId = packetId;
        }
    }

    private void put(Delivery delivery, long sentAtMillis) {
        deliveries.put(keyOf(delivery.packetId()), new Sent(delivery, sentAtMillis, ++lastNumber));
        countMemory(delivery, 1);
        gauge.up();
    }

    /**
     * Leaves a free slot after each message. The map does not spread its keys, and a removal looks at all entries up to
     * the next free slot: with consecutive packet ids, at the whole window.
     */
    private static int keyOf(int packetId) {
        return 2 * packetId;
    }

    private void countMemory(Delivery delivery, long sign) {
        if (delivery.source() instanceof Delivery.Held held) {
            retainedBytes += sign * RetainedReference.payloadSize(held);
            bytesInMemory += sign * held.message().weight();
            budget.add(Use.SESSIONS, sign * held.message().weight());
        }
    }

    int size() {
        return deliveries.size();
    }

    @Nullable
    Delivery get(int packetId) {
        Sent sent = deliveries.get(keyOf(packetId));
        return sent == null ? null : sent.delivery;
    }

    boolean hasMemoryFor(Delivery.Held held) {
        // One message is always allowed, or a message above these limits would never be sent.
        return bytesInMemory == 0
                || (bytesInMemory + held.message().weight() <= budget.allowance(Use.SESSIONS)
                        && retainedBytes + RetainedReference.payloadSize(held) <= MAX_RETAINED_BYTES);
    }

    /** @return false if no message has the packet id */
    boolean remove(int packetId) {
        Sent removed = deliveries.remove(keyOf(packetId));
        if (removed == null) {
            return false;
        }
        countMemory(removed.delivery, -1);
        gauge.down();
        overdue.remove(packetId);
        return true;
    }

    /** The client has sent its last acknowledgement for a message. @return false if no message has the packet id */
    boolean acknowledge(int packetId) {
        Sent sent = deliveries.get(keyOf(packetId));
        if (sent != null) {
            count(sent);
        }
        return remove(packetId);
    }

    private void count(Sent acknowledged) {
        acknowledgements++;
        acknowledgedNumber = Math.max(acknowledgedNumber, acknowledged.number);
    }

    /** How often the client has acknowledged a message, also a moved one. */
    long acknowledgements() {
        return acknowledgements;
    }

    /** Whether the client has acknowledged a message that was sent after this one. */
    boolean isSkipped(Delivery delivery) {
        Sent sent = deliveries.get(keyOf(delivery.packetId()));
        return sent != null && sent.number < acknowledgedNumber;
    }

    /** A message that is {@linkplain #isUnchanged unchanged} gets another source. */
    void replace(Delivery delivery) {
        Sent sent = deliveries.get(keyOf(delivery.packetId()));
        deliveries.put(keyOf(delivery.packetId()), new Sent(delivery, sent.atMillis, sent.number));
    }

    /** The client has sent PUBREC. @return false if no message has the packet id */
    boolean release(int packetId) {
        Sent sent = deliveries.get(keyOf(packetId));
        if (sent == null) {
            return false;
        }
        // A repeated PUBREC is no progress of the client (InflightTest#aRepeatedPubRecIsNoProgress).
        if (!sent.delivery.released()) {
            count(sent);
        }
        deliveries.put(keyOf(packetId), new Sent(sent.delivery.release(), sent.atMillis, sent.number));
        overdue.remove(packetId);
        return true;
    }

    /** In the order in which the messages were sent. */
    List<Delivery> all() {
        return deliveries.values().stream()
                .sorted(Comparator.comparingLong(Sent::number))
                .map(Sent::delivery)
                .toList();
    }

    Map<Integer, Long> sentAtMillis() {
        return deliveries.values().stream()
                .filter(sent -> sent.atMillis != 0)
                .collect(Collectors.toMap(sent -> sent.delivery.packetId(), Sent::atMillis));
    }

    /** Whether the client has sent no acknowledgement for the message since the caller got this object. */
    @SuppressWarnings("ReferenceEquality") // each acknowledgement replaces or removes the object
    boolean isUnchanged(Delivery delivery) {
        return get(delivery.packetId()) == delivery;
    }

    /**
     * Each overdue message makes room for another. Without a limit, a client that answers nothing would use up all
     * packet ids. See {@code InflightTest#overdueMessagesMakeRoomForEightWindowsAtMost}.
     *
     * @return false if the message is overdue already, or too many are
     */
    boolean markOverdue(Delivery delivery) {
        if (overdue.containsKey(delivery.packetId()) || overdue.size() >= maxOverdue) {
            return false;
        }
        overdue.put(delivery.packetId(), delivery);
        return true;
    }

    boolean hasMoved() {
        return !moved.isEmpty();
    }

    boolean canMove() {
        return moved.size() < maxOverdue;
    }

    /** The message was stored in the retry queue. @return false if it was acknowledged meanwhile */
    boolean move(Delivery delivery, Fingerprint fingerprint) {
        if (!isUnchanged(delivery)) {
            return false;
        }
        remove(delivery.packetId());
        moved.put(delivery.packetId(), fingerprint);
        return true;
    }

    /** Frees the packet id of a moved message. @return null if no moved message has the id */
    @Nullable
    Fingerprint removeMoved(int packetId) {
        Fingerprint removed = moved.remove(packetId);
        if (removed != null) {
            acknowledgements++;
        }
        return removed;
    }

    /** Frees the packet id of a message that went back to its group. @return false if no such message has the id */
    boolean removeGivenBack(int packetId) {
        return !givenBack.isEmpty() && givenBack.remove(packetId);
    }

    DeliveryMemory.PacketIds memory(List<Integer> unsent, Set<Integer> ofGroups) {
        return new DeliveryMemory.PacketIds(
                lastId,
                unsent,
                List.copyOf(overdue.keySet()),
                Stream.concat(givenBack.stream(), ofGroups.stream()).toList(),
                new LinkedHashMap<>(moved));
    }

    void restore(List<Delivery> all, DeliveryMemory.PacketIds ids) {
        all.forEach(this::restore);
        ids.overdue().stream().map(this::get).filter(Objects::nonNull).forEach(this::markOverdue);
        moved.putAll(ids.moved());
        givenBack = ids.givenBack().isEmpty() ? givenBack : new HashSet<>(ids.givenBack());
        // The shared subscriptions have brought some of these messages along. They are in flight, and would count twice
        // (InflightTest#eachMessageOfAGroupTakesOnePlaceAfterAMove).
        givenBack.removeIf(packetId -> get(packetId) != null);
        lastId = ids.last();
    }

    void clear() {
        gauge.add(-deliveries.size());
        deliveries.values().forEach(sent -> countMemory(sent.delivery, -1));
        deliveries.clear();
        overdue.clear();
        moved.clear();
    }
}
