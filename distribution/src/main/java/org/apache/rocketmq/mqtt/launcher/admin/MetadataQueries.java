// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the metadata for its counts and its view of the cluster, for {@code /status}. It waits two seconds at most, and
 * sends no new question while an old one is open, so that unavailable metadata blocks only one thread of the admin
 * server. Safe for all threads.
 */
public final class MetadataQueries {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataQueries.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final Host host;
    private final Supplier<CompletionStage<Answer.StatusCounts>> counts;
    private final Supplier<CompletionStage<Answer.ClusterView>> cluster;
    private final AtomicBoolean asking = new AtomicBoolean();

    /** The answers; empty if there was none in time. */
    public record Known(Optional<Answer.StatusCounts> counts, Optional<Answer.ClusterView> cluster) {
        static final Known NOTHING = new Known(Optional.empty(), Optional.empty());
    }

    public MetadataQueries(
            Supplier<CompletionStage<Answer.StatusCounts>> counts,
            Supplier<CompletionStage<Answer.ClusterView>> cluster,
            Host host) {
        this.host = host;
        this.counts = counts;
        this.cluster = cluster;
    }

    public Known ask() {
        if (!asking.compareAndSet(false, true)) {
            return Known.NOTHING;
        }
        CompletableFuture<Optional<Answer.StatusCounts>> first = asked(counts);
        CompletableFuture<Optional<Answer.ClusterView>> second = asked(cluster);
        CompletionStage<Void> both =
                CompletableFuture.allOf(first, second).whenComplete((done, fault) -> asking.set(false));
        host.within(PATIENCE, both).exceptionally(late -> null).join();
        return new Known(first.getNow(Optional.empty()), second.getNow(Optional.empty()));
    }

    private static <T> CompletableFuture<Optional<T>> asked(Supplier<CompletionStage<T>> question) {
        return CompletableFuture.completedFuture(question)
                .thenCompose(Supplier::get)
                .handle((known, fault) -> {
                    if (fault != null) {
                        LOG.debug("no answer of the metadata", fault);
                    }
                    return Optional.ofNullable(known);
                });
    }
}
