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
import org.jspecify.annotations.Nullable;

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

    /** RocketMQ's default of {@code flushCommitLogThoroughInterval}, and a second for the disk. */
    private static final Duration LONGEST_UNFLUSHED = Duration.ofSeconds(11);

    private final BrokerCalls calls;
    private final Broker broker;
    private final CopiedLog copied = new CopiedLog();
    /** The slaves that were behind at the last answer. */
    private Map<String, Seen> lags = Map.of();

    /** Since when the master {@linkplain #mayBeReplaced may be replaced}; null while it has all its slaves. */
    private @Nullable Long inDoubtSinceNanos;

    private @Nullable Seen earlierEnd;
    private long presumedFlushed;

    /** Log positions: messages that begin before {@code safe} are safe, and the log ends at {@code end}. */
    public record Answer(long safe, long end) {}

    /** The end of a log, and when it was first reported. */
    private record Seen(long offset, long sinceNanos) {}

    SafeEnd(BrokerCalls calls, Broker broker) {
        this.calls = calls;
        this.broker = broker;
    }

    /** Fails if the master does not answer, or if its log may have changed meanwhile. */
    CompletionStage<Answer> ask() {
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
        long flushed = flushedIn(facts.figures, end);
        facts.copies.ifPresent(
                all -> copied.report(broker.positionOf(all.master()), broker.positionOf(slowestOf(all))));
        long safe = facts.copies.isEmpty() ? flushed : Math.min(flushed, copied.end());
        broker.safeEnd.accumulateAndGet(safe, Math::max);
        return new Answer(safe, broker.positionOf(end));
    }

    private long flushedIn(Map<String, String> figures, long end) {
        if (figures.containsKey(BrokerProgress.NOT_FLUSHED)) {
            // The size is rounded up, but a broker flushes whole messages. So each one that begins before this offset
            // is safe.
            return broker.positionOf(Math.max(0, end - BrokerProgress.notFlushedBytes(figures)));
        }
        // RocketMQ 4.9 does not tell it behind a plug-in for its store. Only its interval for flushes is left to rely
        // on.
        long now = broker.host().nanos();
        if (earlierEnd == null || now - earlierEnd.sinceNanos > LONGEST_UNFLUSHED.toNanos()) {
            presumedFlushed = earlierEnd == null ? 0 : earlierEnd.offset;
            earlierEnd = new Seen(broker.positionOf(end), now);
        }
        return presumedFlushed;
    }

    /** A controller removes the slaves that it would not elect. Otherwise one that has stopped would stop all devices. */
    private long slowestOf(Copies all) {
        long now = broker.host().nanos();
        if (broker.hasController() && (mayBeReplaced(all, now) || all.lacksSlave())) {
            return 0;
        }
        Map<String, Seen> behind = new HashMap<>();
        all.slaves().forEach((slave, offset) -> {
            Seen before = lags.get(slave);
            if (offset < all.master()) {
                behind.put(slave, before != null && before.offset == offset ? before : new Seen(offset, now));
            }
        });
        lags = behind;
        return behind.values().stream()
                .filter(lag -> broker.hasController()
                        || (now - lag.sinceNanos < LONGEST_STANDSTILL.toNanos()
                                && all.master() - lag.offset < LARGEST_GAP))
                .mapToLong(Seen::offset)
                .reduce(all.master(), Math::min);
    }

    /**
     * A master that is cut off from its controller does not learn of an election. Since RocketMQ 5.4, it stops counting a slave
     * as soon as that disconnects, also to take over. By default, the name server shows a new master within
     * {@link #LONGEST_STANDSTILL}. See {@code SparesTest#aListedSlaveThatHasLeftItsMasterMayBeTheNextOne}.
     */
    private boolean mayBeReplaced(Copies all, long now) {
        // A successor takes the master's place in the list, and leaves it empty if it fails too.
        if (broker.isMasterListed() && all.connected() >= broker.slaves().size()) {
            inDoubtSinceNanos = null;
            return false;
        }
        if (inDoubtSinceNanos == null) {
            inDoubtSinceNanos = now;
        }
        return now - inDoubtSinceNanos < LONGEST_STANDSTILL.toNanos();
    }
}
