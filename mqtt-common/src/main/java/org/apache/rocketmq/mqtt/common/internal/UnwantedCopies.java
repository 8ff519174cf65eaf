// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/**
 * The copies in a retry queue that the next connection of a stored session skips. A connection can end before it knows
 * their log positions, so they are counted by fingerprint. They are stored like a {@link RetainedPosition}.
 */
public record UnwantedCopies(Map<String, Long> counts) {

    public static final QueueName NAME = new QueueName("$unwanted-copies");
    public static final SessionChange REMOVAL = RetainedPosition.removal(NAME);

    /** Earlier releases may add the names of brokers to the position. */
    private static final String PREFIX = "#";

    /** A copy that was never stored stays until its message is moved again. */
    private static final int MOST = 1_000;

    public static UnwantedCopies in(SessionState state) {
        Map<String, Long> counts = new LinkedHashMap<>();
        state.positions().getOrDefault(NAME, StartPoint.EARLIEST).marks().forEach((key, count) -> {
            if (key.startsWith(PREFIX)) {
                counts.put(key.substring(PREFIX.length()), count);
            }
        });
        return new UnwantedCopies(counts);
    }

    public Stream<SessionChange> changes() {
        return counts.entrySet().stream()
                .limit(MOST)
                .map(each -> new SessionChange.Moved(NAME, PREFIX + each.getKey(), each.getValue()));
    }
}
