// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a gateway that has started beside members of 2.2.0 offer format 7 as soon as all members know it. So a rolling
 * upgrade ends without a second restart. One round of questions runs at a time; any thread may read the state.
 */
public final class UpgradeEnd implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeEnd.class);
    private static final long PAUSE_MILLIS = 2_000;

    private final List<Transport> partitions;
    private final NodeLease lease;
    private final Scheduler scheduler;
    private volatile List<String> awaited = List.of();
    private volatile boolean closed;

    public UpgradeEnd(List<Transport> partitions, NodeLease lease, Scheduler scheduler) {
        this.partitions = partitions;
        this.lease = lease;
        this.scheduler = scheduler;
    }

    /** To be called once, after the join. */
    public void start() {
        if (closed) {
            return;
        }
        CompletionStage<?> _ = findAwaited().thenCompose(this::offerUnless).whenComplete((isOffered, fault) -> {
            if (fault == null && isOffered) {
                LOG.info("all members have been upgraded: this gateway offers format {}", DataFormat.NEWEST);
            } else {
                LOG.debug("the upgrade goes on: members={}", awaited, fault);
                scheduler.after(PAUSE_MILLIS, this::start);
            }
        });
    }

    private CompletionStage<List<String>> findAwaited() {
        CompletionStage<Stream<String>> found = CompletableFuture.completedStage(Stream.empty());
        for (Transport partition : partitions) {
            found = found.thenCombine(
                    Stages.invoke(partition::formats),
                    (others, members) -> Stream.concat(
                            others,
                            Stream.concat(members.before(DataFormat.NEWEST).stream(), members.silent().stream())));
        }
        return found.thenApply(Stream::toList);
    }

    private CompletionStage<Boolean> offerUnless(List<String> members) {
        awaited = members;
        return members.isEmpty() ? lease.offerNewestFormat() : CompletableFuture.completedStage(false);
    }

    /** The members that still have 2.2.0, or did not answer the last question. */
    public List<String> awaited() {
        return awaited;
    }

    @Override
    public void close() {
        closed = true;
    }
}
