// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.Copies;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;

/**
 * Finds out which messages of one broker survive any single failure: they are on the master's disk, and each slave has them
 * that follows it. A slave alone is not enough, because a master can return from a loss of power without a failover. One
 * question runs at a time, and owns the state.
 */
public final class SafeEnd {
    /** A master drops a silent slave after this time. It keeps one that is connected, but copies nothing. */
    static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(20);
    /** RocketMQ's default of {@code haMaxGapNotInSync}, which 4.9 does not apply for us. */
    private static final long LARGEST_GAP = 256 << 20;

    private final BrokerCalls calls;
    private final Broker broker;
    private final CopiedLog copied = new CopiedLog();
    /** The slaves that were behind at the last answer. */
    private Map<String, Lag> lags = Map.of();

    /** Log positions: messages that begin before {@code safe} are safe, and the log ends at {@code end}. */
    public record Answer(long safe, long end) {}

    private record Lag(long offset, long sinceNanos) {}

    public SafeEnd(BrokerCalls calls, Broker broker) {
        this.calls = calls;
        this.broker = broker;
    }

    /** Fails if the master does not answer, or if its log may have changed meanwhile. */
    public CompletionStage<Answer> ask() {
        return calls.connections
                .requireCheckedLog(
                        broker,
                        () -> askSlaves()
                                .thenCompose(copies -> calls.admin()
                                        .runtimeInfo(broker)
                                        .thenApply(figures -> new Facts(copies, figures))))
                .thenApply(this::judge);
    }

    private record Facts(Optional<Copies> copies, Map<String, String> figures) {}

    private CompletionStage<Optional<Copies>> askSlaves() {
        return broker.hadSlave() || broker.hasController()
                ? calls.admin().copies(broker).thenApply(Optional::of)
                : CompletableFuture.completedStage(Optional.empty());
    }

    private Answer judge(Facts facts) {
        long end = RuntimeInfo.logEnd(facts.figures);
        // The size is rounded up, but a broker flushes whole messages. So each one that begins before this offset is
        // safe.
        long flushed = broker.positionOf(Math.max(0, end - BrokerProgress.notFlushedBytes(facts.figures)));
        facts.copies.ifPresent(
                all -> copied.report(broker.positionOf(all.master()), broker.positionOf(slowestOf(all))));
        return new Answer(facts.copies.isEmpty() ? flushed : Math.min(flushed, copied.end()), broker.positionOf(end));
    }

    /** A controller removes the slaves that it would not elect. Otherwise one that has stopped would stop all devices. */
    private long slowestOf(Copies all) {
        if (broker.hasController() && all.lacksSlave()) {
            return 0;
        }
        long now = broker.host().nanos();
        Map<String, Lag> behind = new HashMap<>();
        all.slaves().forEach((slave, offset) -> {
            Lag before = lags.get(slave);
            if (offset < all.master()) {
                behind.put(slave, before != null && before.offset == offset ? before : new Lag(offset, now));
            }
        });
        lags = behind;
        return behind.values().stream()
                .filter(lag -> broker.hasController()
                        || (now - lag.sinceNanos < LONGEST_STANDSTILL.toNanos()
                                && all.master() - lag.offset < LARGEST_GAP))
                .mapToLong(Lag::offset)
                .reduce(all.master(), Math::min);
    }
}
