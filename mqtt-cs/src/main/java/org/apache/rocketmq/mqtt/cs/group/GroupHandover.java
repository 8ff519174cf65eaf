// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryMemory;
import org.jspecify.annotations.Nullable;

/**
 * What a gateway that stops leaves in the stored session of a group whose members stay connected. With it, the stored
 * position is exact, and the unfinished messages of QoS 0 are among those in flight. The next holder removes it before it
 * delivers anything.
 *
 * @param moves the members that are expected, by the ids of their moves, with the time until when
 * @param absenceEnd messages of QoS 0 before it are of a time without members
 * @param order packet ids of the unfinished messages
 * @param held packet ids of those that members have
 */
record GroupHandover(
        Map<Long, Long> moves, DeliveryMemory.AbsenceEnd absenceEnd, List<Integer> order, List<Integer> held) {

    /** A group publishes nothing, so the place for the key of a published message is free. */
    private static final int PACKET_ID = 1;

    static final SessionChange REMOVAL = new SessionChange.Forgotten(PACKET_ID);

    private static final Codec<GroupHandover> FORMAT = Codec.record(
            GroupHandover.class,
            Codec.map(Codec.I64, Codec.I64),
            DeliveryMemory.ABSENCE,
            Codec.U16.list(),
            Codec.U16.list());

    static @Nullable GroupHandover in(SessionState state) {
        String text = state.received().get(PACKET_ID);
        return text == null ? null : FORMAT.decode(Base64.getDecoder().decode(text));
    }

    SessionChange change() {
        return new SessionChange.Received(PACKET_ID, Base64.getEncoder().encodeToString(FORMAT.encode(this)));
    }

    /** How long members may still come, rounded up; 0 if the time is over. */
    long secondsLeft(long nowMillis) {
        long last = moves.values().stream().mapToLong(until -> until).max().orElse(0);
        return Math.max(0, (last - nowMillis + 999) / 1_000);
    }

    List<Delivery> sorted(List<Delivery> inflight) {
        Map<Integer, Integer> ranks = new HashMap<>();
        order.forEach(packetId -> ranks.put(packetId, ranks.size()));
        return inflight.stream()
                .sorted(Comparator.comparingInt(each -> ranks.getOrDefault(each.packetId(), Integer.MAX_VALUE)))
                .toList();
    }
}
