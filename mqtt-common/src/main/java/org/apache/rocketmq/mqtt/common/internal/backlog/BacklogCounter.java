// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/** Counts waiting messages in the store, at a limited cost. Safe for any thread; no method blocks. */
@FunctionalInterface
public interface BacklogCounter {

    /** How much one count may read. */
    enum Effort {
        /** For a stored session. */
        STORED(4_096, 4_000),
        /** For a session in use. Another gateway may wait for the answer. */
        LIVE(4_096, 1_000),
        /** For each of many sessions, to find those with long backlogs. */
        FIRST_LOOK(4, 4_000),
        /** For charts and metrics. It gives way to the questions of operators. */
        BACKGROUND(256, 1_000);

        public final int pulls;
        public final Duration time;

        Effort(int pulls, long millis) {
            this.pulls = pulls;
            this.time = Duration.ofMillis(millis);
        }
    }

    /** Never fails: a broker that does not answer makes the result a lower bound, as does the end of the effort. */
    CompletionStage<BacklogCount> count(BacklogQuery query, Effort effort);

    static BacklogCounter of(StoredQueues stored) {
        return stored instanceof BacklogCounter own ? own : (query, effort) -> UpperBounds.count(stored, query);
    }
}
