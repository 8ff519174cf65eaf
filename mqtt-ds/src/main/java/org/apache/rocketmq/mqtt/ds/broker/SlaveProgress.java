// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which messages a failover can no longer lose: see {@link Broker#mayLoseBefore}. Any thread. */
final class SlaveProgress {
    private static final Logger LOG = LoggerFactory.getLogger(SlaveProgress.class);
    /** A master copies its log every 100 ms. */
    private static final Duration PAUSE = Duration.ofMillis(120);

    private final BrokerAdmin admin;
    private final Map<Broker, CompletableFuture<Void>> latest = new ConcurrentHashMap<>();

    SlaveProgress(BrokerAdmin admin) {
        this.admin = admin;
    }

    /** Callers share questions. Never fails. */
    CompletionStage<Void> refresh(Collection<Broker> brokers) {
        return Stages.all(brokers.stream().map(this::refresh).toList());
    }

    /** The same, but gives slaves that keep up the time to copy all present messages. */
    CompletionStage<Void> awaitCopying(Collection<Broker> brokers) {
        return Stages.all(
                brokers.stream().map(each -> awaitCopying(each, each.mark())).toList());
    }

    private CompletionStage<Void> awaitCopying(Broker broker, long mark) {
        return refresh(broker).thenCompose(asked -> {
            if (!broker.mayLoseBefore(mark)) {
                return CompletableFuture.completedStage(null);
            }
            CompletableFuture<Void> paused = new CompletableFuture<>();
            Future<?> _ = broker.host().after(PAUSE, () -> paused.complete(null));
            return paused.thenCompose(over -> refresh(broker));
        });
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private CompletionStage<Void> refresh(Broker broker) {
        long mark = broker.mark();
        if (!broker.mayLoseBefore(mark) || !broker.answers() || broker.mayHaveOtherLog()) {
            return CompletableFuture.completedStage(null);
        }
        if (!broker.hasSlave() || broker.showsOnlyCopiedMessages()) {
            broker.copied.assume(mark);
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> shared = latest.merge(broker, own, (last, next) -> last.isDone() ? next : last);
        if (shared == own) {
            ask(broker, own);
        }
        return shared;
    }

    private void ask(Broker broker, CompletableFuture<Void> answered) {
        long generation = broker.logGeneration();
        CompletionStage<?> _ = admin.ends(broker).whenComplete((ends, fault) -> {
            if (fault != null) {
                LOG.debug("broker={} does not report its replication: {}", broker, fault.toString());
            } else if (broker.logGeneration() == generation && ends.slave() >= 0) {
                // A listed slave that has lost its link can still be promoted.
                broker.copied.report(broker.positionOf(ends.master()), broker.positionOf(ends.slave()));
            }
            answered.complete(null);
        });
    }
}
