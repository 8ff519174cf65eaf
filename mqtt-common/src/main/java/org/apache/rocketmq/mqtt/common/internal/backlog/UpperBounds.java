// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/** Counts for a user's store. It tells how many messages a queue has, but not which of them a session will get. */
final class UpperBounds {

    private UpperBounds() {}

    static CompletionStage<BacklogCount> count(StoredQueues stored, BacklogQuery query) {
        Map<QueueName, CompletableFuture<BacklogCount>> parts = new LinkedHashMap<>();
        query.queues()
                .forEach(each -> parts.put(each.queue(), count(stored, each).toCompletableFuture()));
        return Stages.all(parts.values()).thenApply(done -> {
            Map<QueueName, BacklogCount> byQueue = new HashMap<>();
            parts.forEach((queue, part) -> byQueue.put(queue, part.join()));
            BacklogCount sum = byQueue.values().stream().reduce(BacklogCount.NONE, BacklogCount::plus);
            return sum.with(sum.messages(), byQueue);
        });
    }

    private static CompletionStage<BacklogCount> count(StoredQueues stored, UnreadQueue unread) {
        // The later messages are counted first, so that new ones do not make the difference too small.
        CompletionStage<StoredQueues.Waiting> unbound = unread.gaps().stream()
                .filter(gap -> gap.until() == null)
                .findFirst()
                .map(gap -> stored.waitingAtLeast(unread.queue(), gap.from()))
                .orElseGet(() -> CompletableFuture.completedStage(StoredQueues.Waiting.NONE));
        return unbound.thenCompose(later -> stored.waitingAtLeast(
                        unread.queue(), unread.position().next())
                .thenApply(all -> {
                    long messages = Math.max(0, all.messages() - later.messages())
                            + unread.repeated().size();
                    return all.isComplete()
                            ? new BacklogCount(Count.upTo(messages), all.oldestAtMillis(), 0, Map.of())
                            : BacklogCount.UNKNOWN;
                }));
    }
}
