// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.internal.HostTicker;

/**
 * The ends that light queues in RocksDB have had in the last minute. No later entry has expired yet, so a start behind such an
 * end is wrong. A forgotten end only costs a search. Thread-safe.
 */
final class RecentEnds {

    private static final int BYTES_PER_QUEUE = 256;

    private final Map<QueueAddress, Long> ends;

    RecentEnds(Host host) {
        ends = CacheBuilder.newBuilder()
                .ticker(new HostTicker(host))
                .maximumSize(Runtime.getRuntime().maxMemory() / 64 / BYTES_PER_QUEUE)
                .expireAfterWrite(Duration.ofMinutes(1))
                .<QueueAddress, Long>build()
                .asMap();
    }

    /** The first answer stays, because a later one may be from after the start has gone wrong. */
    CompletionStage<Long> note(QueueAddress queue, CompletionStage<Long> answer) {
        return !applies(queue)
                ? answer
                : answer.thenApply(end -> {
                    ends.putIfAbsent(queue, end);
                    return end;
                });
    }

    /** 0 if none is known. */
    long of(QueueAddress queue) {
        return applies(queue) ? ends.getOrDefault(queue, 0L) : 0;
    }

    private static boolean applies(QueueAddress queue) {
        return queue.broker().keepsLightQueuesInRocksDb() && MixAll.isLmq(queue.topic());
    }
}
