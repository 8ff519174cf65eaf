// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;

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
public record GroupHandover(
        Map<Long, Long> moves, DeliveryMemory.AbsenceEnd absenceEnd, List<Integer> order, List<Integer> held) {

    /** How long members may still come, rounded up; 0 if the time is over. */
    public long secondsLeft(long nowMillis) {
        long last = moves.values().stream().mapToLong(until -> until).max().orElse(0);
        return Math.max(0, (last - nowMillis + 999) / 1_000);
    }

    public List<Delivery> sorted(List<Delivery> inflight) {
        Map<Integer, Integer> ranks = new HashMap<>();
        order.forEach(packetId -> ranks.put(packetId, ranks.size()));
        return inflight.stream()
                .sorted(Comparator.comparingInt(each -> ranks.getOrDefault(each.packetId(), Integer.MAX_VALUE)))
                .toList();
    }
}
