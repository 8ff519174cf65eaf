// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.jspecify.annotations.Nullable;

/**
 * Compares the master of a broker with the one that reported the mark, and finds the offset from which on their logs
 * may differ. The end of the log does not show that: other producers may have written beyond the mark. See ADR 003.
 *
 * @param known the state before the master was asked
 * @param unstored masters that have followed the known one, but that the metadata lacks
 * @param trustsMark whether a new master continues the generation if its own messages begin behind the mark
 * @param nowMillis when the runtime info had arrived, by the gateway's clock
 */
public record MasterChange(
        MasterCalls broker,
        NameServerCalls nameServer,
        CommitLogState known,
        List<Author> unstored,
        boolean trustsMark,
        long nowMillis) {

    /** The uptime is rounded to seconds, and the clocks of two masters differ a little. No failover is faster. */
    private static final long CLOCK_MARGIN_MILLIS = 2_000;

    /**
     * What tells the messages that a master has stored itself from those that it has copied.
     *
     * @param bootMillis by the master's clock
     * @param storeHost null for any
     * @param afterMarkMillis replaces the store host for messages that a broker has stored a second time
     */
    public record Author(long bootMillis, @Nullable SocketAddress storeHost, long afterMarkMillis) {}

    /**
     * @param newFrom the offset at which a log generation starts; empty if the new master has all known messages
     * @param author null unless the master is new, and only its messages show where its log differs
     */
    public record Result(
            MasterTerm term, OptionalLong newFrom, @Nullable Author author) {
        public Result(MasterTerm term, OptionalLong newFrom) {
            this(term, newFrom, null);
        }
    }

    public CompletionStage<Result> find(Map<String, String> settings, Map<String, String> runtimeInfo) {
        CompletionStage<List<EpochEntry>> epochs =
                isOn(settings, "enableControllerMode") ? broker.epochs() : CompletableFuture.completedStage(List.of());
        return epochs.thenCompose(all -> {
            MasterTerm term = new MasterTerm(RuntimeInfo.bootMillis(runtimeInfo), MasterTerm.latestEpoch(all));
            CompletionStage<OptionalLong> from = newFrom(term, all, settings, runtimeInfo);
            if (!known.term().isKnown() || term.equals(known.term()) || term.epoch() > 0 || usesDLedger(settings)) {
                return from.thenApply(offset -> new Result(term, offset));
            }
            for (Author former : unstored) {
                if (former.bootMillis() != term.bootMillis()) {
                    from = from.thenCompose(offset -> orFirstOf(former, offset, RuntimeInfo.logEnd(runtimeInfo)));
                }
            }
            return from.thenApply(offset -> new Result(term, offset, author(settings, runtimeInfo)));
        });
    }

    /** The present master may have copied the log of one in between, which differs from an earlier offset on. */
    private CompletionStage<OptionalLong> orFirstOf(Author former, OptionalLong newFrom, long end) {
        return new FirstMessageSearch(broker, former, end)
                .run(nameServer, OptionalLong.empty())
                .thenApply(first -> first < newFrom.orElse(end) ? OptionalLong.of(first) : newFrom);
    }

    private CompletionStage<OptionalLong> newFrom(
            MasterTerm term, List<EpochEntry> epochs, Map<String, String> settings, Map<String, String> runtimeInfo) {
        MasterTerm before = known.term();
        if (before.epoch() > 0 && term.epoch() > before.epoch()) {
            List<Long> starts = epochs.stream()
                    .filter(entry -> entry.getEpoch() > before.epoch())
                    .map(EpochEntry::getStartOffset)
                    .toList();
            // A process that was a slave in between has the epoch of the other master, once that has sent it anything.
            boolean wasElectedAgain =
                    starts.size() == 1 && !broker.wasReplaced() && term.bootMillis() == before.bootMillis();
            return CompletableFuture.completedStage(
                    wasElectedAgain ? OptionalLong.empty() : ifCut(Collections.min(starts)));
        }
        if (!before.isKnown()
                || (term.bootMillis() == before.bootMillis()
                        && (term.epoch() == 0 || term.epoch() >= before.epoch()))) {
            return CompletableFuture.completedStage(OptionalLong.empty());
        }
        boolean usesDLedger = usesDLedger(settings);
        boolean ranAtMark = uptimeAtMark(runtimeInfo) > 0;
        if (ranAtMark && term.epoch() > 0 && term.epoch() < before.epoch()) {
            throw new GatewayException(
                    Category.RETRY, broker + " is in epoch " + term.epoch() + " (expected: " + before.epoch() + ")");
        }
        if (ranAtMark && usesDLedger) { // only a follower with all committed messages is elected
            return CompletableFuture.completedStage(OptionalLong.empty());
        }
        // A process counts the bytes that it has stored or copied, but with DLedger not the headers of the entries.
        long storedBytes = usesDLedger ? -1 : RuntimeInfo.storedBytes(runtimeInfo);
        long end = RuntimeInfo.logEnd(runtimeInfo);
        boolean isCounted = storedBytes >= 0 && !ranAtMark;
        long counted = Math.max(0, end - storedBytes);
        if (isCounted) {
            OptionalLong estimate = ifCut(counted);
            if (estimate.isEmpty() || storedBytes == 0) {
                return CompletableFuture.completedStage(estimate); // saves the search after most starts
            }
        }
        long indexedTo = usesDLedger ? end : end - RuntimeInfo.notIndexedBytes(runtimeInfo);
        FirstMessageSearch search = new FirstMessageSearch(broker, author(settings, runtimeInfo), end);
        // A restart that has lost no known message must not depend on the name server.
        boolean mayEstimate = isCounted && known.positionOf(counted) >= known.mark();
        return search.run(nameServer, mayEstimate ? OptionalLong.of(counted) : OptionalLong.empty())
                .thenApply(first -> {
                    if (first > indexedTo) {
                        throw new GatewayException(Category.RETRY, broker + " has not indexed its first message yet");
                    }
                    return isCounted ? OptionalLong.of(first) : ifCut(first);
                });
    }

    private long uptimeAtMark(Map<String, String> runtimeInfo) {
        return RuntimeInfo.uptimeMillis(runtimeInfo, nowMillis) - (nowMillis - known.markedMillis());
    }

    private Author author(Map<String, String> settings, Map<String, String> runtimeInfo) {
        long boot = RuntimeInfo.bootMillis(runtimeInfo);
        long uptime = uptimeAtMark(runtimeInfo);
        return new Author(
                boot, storeHost(settings, uptime > 0), uptime > 0 ? boot + uptime + CLOCK_MARGIN_MILLIS : boot);
    }

    /**
     * The address that the master writes into its messages; null if its boot time has to tell them from others. A name may
     * stand for another address here than there, so it counts only for a slave that was promoted while it ran.
     */
    private @Nullable SocketAddress storeHost(Map<String, String> settings, boolean ranAtMark) {
        InetAddress ip = NetUtil.createInetAddressFromIpAddressString(settings.getOrDefault("brokerIP1", ""));
        int port = Integer.parseInt(settings.getOrDefault("listenPort", "0"));
        if (ip != null && port > 0) {
            return new InetSocketAddress(ip, port);
        }
        return ranAtMark ? broker.resolvedAddress() : null;
    }

    /** A generation that starts exactly at the new messages does no harm, even if nothing was lost. */
    private OptionalLong ifCut(long firstNewOffset) {
        boolean mayBeCut =
                known.positionOf(firstNewOffset) < known.mark() || (!trustsMark && known.hasSpareGenerations());
        return mayBeCut ? OptionalLong.of(firstNewOffset) : OptionalLong.empty();
    }

    private static boolean usesDLedger(Map<String, String> settings) {
        return isOn(settings, "enableDLegerCommitLog");
    }

    private static boolean isOn(Map<String, String> settings, String name) {
        return Boolean.parseBoolean(settings.get(name));
    }
}
