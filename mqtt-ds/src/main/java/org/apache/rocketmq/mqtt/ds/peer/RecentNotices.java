// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.jspecify.annotations.Nullable;

/** The latest notices, for subscriptions that another gateway gets just after a message arrived. Guarded by this. */
final class RecentNotices {

    static final int MOST = 16_384;
    static final long AGE_SECONDS = 30;

    private static final float USUAL_LOAD = 0.75f;
    private static final long AGE_NANOS = AGE_SECONDS * 1_000_000_000;

    private final Map<QueueName, Map<ArrivalNotice.Key, Latest>> latest = new LinkedHashMap<>(16, USUAL_LOAD, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<QueueName, Map<ArrivalNotice.Key, Latest>> eldest) {
            if (size() > MOST) {
                eldest.getValue().values().forEach(RecentNotices.this::forget);
            }
            return size() > MOST;
        }
    };

    /** The youngest notice that had to give way. */
    private @Nullable Latest forgotten;

    private record Latest(ArrivalNotice notice, long atNanos) {
        Latest merge(Latest later) {
            return new Latest(later.notice.position() > notice.position() ? later.notice : notice, later.atNanos);
        }
    }

    synchronized void add(ArrivalNotice notice, long nowNanos) {
        latest.computeIfAbsent(notice.queue(), name -> new LinkedHashMap<>(2))
                .merge(notice.key(), new Latest(notice, nowNanos), Latest::merge);
    }

    private void forget(Latest notice) {
        if (forgotten == null || notice.atNanos - forgotten.atNanos > 0) {
            forgotten = notice;
        }
    }

    /** One of the notices that {@link #of} lacks because there were too many queues; null if it lacks none. */
    synchronized @Nullable ArrivalNotice forgotten(long nowNanos) {
        return forgotten != null && nowNanos - forgotten.atNanos < AGE_NANOS ? forgotten.notice : null;
    }

    synchronized List<ArrivalNotice> of(QueueName queue, long nowNanos) {
        return latest.getOrDefault(queue, Map.of()).values().stream()
                .filter(each -> nowNanos - each.atNanos() < AGE_NANOS)
                .map(Latest::notice)
                .toList();
    }
}
