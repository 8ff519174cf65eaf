// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.clock;

import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * What a member answers when it is asked for the time. Times are Unix milliseconds.
 *
 * @param member its address in the partition; a gateway may know it under a second one
 * @param voters how many members of its partition vote; 0 if this one does not
 * @param systemMillis what its system clock shows
 * @param clusterMillis the time of its {@link ClusterClock}; 0 until that is set
 * @param storedMillis the time of its last log entry, which has certainly passed; 0 if it is unknown
 */
public record ClockReport(String member, int voters, long systemMillis, long clusterMillis, long storedMillis) {

    /** No bookmark has this prefix, so a member that does not know the question answers that it has none. */
    public static final Query QUERY = new Query.LoadBookmarks("\0clock");

    private static final String VOTERS_OF = "voters\n";
    private static final String SYSTEM = "system";
    private static final String CLUSTER = "cluster";
    private static final String STORED = "stored";

    public Answer answer() {
        return new Answer.BookmarkValues(Map.of(
                VOTERS_OF + member, (long) voters, SYSTEM, systemMillis, CLUSTER, clusterMillis, STORED, storedMillis));
    }

    /** Reads an {@link #answer}; empty for that of release 2.2.0. */
    static Optional<ClockReport> in(Answer answer) {
        Map<String, Long> values = ((Answer.BookmarkValues) answer).values();
        return values.entrySet().stream()
                .filter(each -> each.getKey().startsWith(VOTERS_OF))
                .findAny()
                .map(voters -> new ClockReport(
                        voters.getKey().substring(VOTERS_OF.length()),
                        voters.getValue().intValue(),
                        values.getOrDefault(SYSTEM, 0L),
                        values.getOrDefault(CLUSTER, 0L),
                        values.getOrDefault(STORED, 0L)));
    }
}
