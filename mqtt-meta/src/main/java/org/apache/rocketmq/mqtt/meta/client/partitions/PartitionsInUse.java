// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows how many partitions the cluster uses, and tells the partitions. Safe for any thread. */
public final class PartitionsInUse {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionsInUse.class);

    private final Partitions partitions;

    private volatile int count = 1;
    private volatile boolean isSettled;

    private final AtomicInteger wanted = new AtomicInteger(1);
    private final SharedRequest<Long> rounds = new SharedRequest<>(() -> round(Math.max(wanted.get(), count), false));

    public PartitionsInUse(Partitions partitions) {
        this.partitions = partitions;
    }

    /** The number that each of them has confirmed. The cluster may use more by now. */
    int count() {
        return count;
    }

    /** Whether the cluster uses all partitions of this node, and each has its retained messages. */
    boolean isSettled() {
        return isSettled;
    }

    /** The cluster uses so many partitions. All must know that before anything moves, or two could become its home. */
    CompletionStage<?> use(int atLeast) {
        return atLeast <= count ? CompletableFuture.completedStage(count) : level(atLeast);
    }

    /**
     * Returns a revision that is at least each one from before the call, and below each one after its result. Callers that
     * find a round running share the next.
     */
    CompletionStage<Long> level(int atLeast) {
        wanted.accumulateAndGet(atLeast, Math::max);
        return rounds.send();
    }

    /** Has no effect if the cluster has got further partitions. */
    CompletionStage<?> settle(int number) {
        return round(number, true);
    }

    /** Raises the epochs of all partitions to the highest, so that those of a client or topic grow when it moves. */
    private CompletionStage<Long> round(int number, boolean settles) {
        if (number > partitions.size()) {
            return Stages.failed(Category.RETRY, "the cluster uses more metaGroups than this gateway");
        }
        return divide(number, false, 0).thenCompose(before -> {
            int most = before.stream().mapToInt(Result.Divided::groups).max().orElseThrow();
            long epoch = before.stream().mapToLong(Result.Divided::epoch).max().orElseThrow();
            return most > number
                    ? round(most, false)
                    : divide(number, settles, epoch).thenApply(after -> {
                        confirmed(after);
                        return epoch;
                    });
        });
    }

    private synchronized void confirmed(List<Result.Divided> all) {
        if (all.size() > count) {
            count = all.size();
            LOG.info("the metadata has further groups={}", count - 1);
        }
        if (all.size() == partitions.size() && all.stream().allMatch(Result.Divided::isSettled)) {
            isSettled = true;
        }
    }

    private CompletionStage<List<Result.Divided>> divide(int number, boolean settles, long epoch) {
        return new Partitions(partitions.all().subList(0, number))
                .inEach(partition -> partition
                        .meta()
                        .done(new Command.Divide(partition.number(), number, settles, epoch), Category.RETRY)
                        .thenApply(outcome -> (Result.Divided) outcome.result()));
    }
}
