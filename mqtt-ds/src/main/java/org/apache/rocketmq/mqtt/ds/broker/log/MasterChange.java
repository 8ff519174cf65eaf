// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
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
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.jspecify.annotations.Nullable;

/**
 * Compares the master of a broker with the one that reported the mark, and finds the offset from which on their logs
 * may differ. The end of the log does not show that: other producers may have written beyond the mark. See ADR 003.
 *
 * @param known the state before the master was asked
 * @param unstored masters that have followed the known one, but that the metadata lacks
 * @param trustsMark whether a new master continues the generation if its own messages begin behind the mark
 * @param isFromBackup whether the known state is that of a restored backup
 * @param nowMillis when the runtime info had arrived, by the gateway's clock
 */
public record MasterChange(
        MasterCalls broker,
        NameServerCalls nameServer,
        CommitLogState known,
        List<Author.Seen> unstored,
        boolean trustsMark,
        boolean isFromBackup,
        long nowMillis) {

    /** The uptime is rounded to seconds, and the clocks of two masters differ a little. No failover is faster. */
    private static final long CLOCK_MARGIN_MILLIS = 2_000;

    /**
     * @param newFrom the offset at which a log generation starts; empty if the new master has all known messages
     * @param author null unless the master is new, and only its messages show where its log differs
     */
    public record Result(MasterTerm term, OptionalLong newFrom, Author.@Nullable Seen author) {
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
            boolean isNewAuthor = known.term().isKnown() && !term.equals(known.term()) && !isElected(term, settings);
            return from.thenApply(
                    offset -> new Result(term, offset, isNewAuthor ? author(settings, runtimeInfo) : null));
        });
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
        // A former master has not heard of the next election yet, and will soon drop what it stores now. Or the server
        // was elected again after an epoch without a message. RocketMQ's EpochFileCache then refuses the new epoch, and
        // the server shows the old one until its restart. We cannot tell the two apart, so neither is read or written
        // (MasterChangeTest#storesNothingAtAMasterWithAnEarlierEpochUntilItHasRestarted).
        if (ranAtMark && term.epoch() > 0 && term.epoch() < before.epoch()) {
            throw outdated("it is in epoch " + term.epoch() + " (expected: " + before.epoch() + " or later)");
        }
        if (ranAtMark && usesDLedger) { // only a follower with all committed messages is elected
            return CompletableFuture.completedStage(OptionalLong.empty());
        }
        // A process counts the bytes that it has stored or copied, but with DLedger not the headers of the entries.
        long storedBytes = usesDLedger ? -1 : RuntimeInfo.storedBytes(runtimeInfo);
        long end = RuntimeInfo.logEnd(runtimeInfo);
        boolean isCounted = storedBytes >= 0 && !ranAtMark;
        long counted = Math.max(0, end - storedBytes);
        OptionalLong estimate = isCounted ? ifCut(counted) : OptionalLong.empty();
        List<Author> authors = isElected(term, settings) ? new ArrayList<>() : mastersBetween(term, runtimeInfo);
        // Any number of masters may have followed a backup, and one of them may have had a shorter log, as on a new
        // disk. The sessions of the backup have read no later message, so the generation begins at the first of them.
        // (RestoreTest#aSessionGetsTheMessagesOfAnEarlierMasterWithAShorterLog)
        if (isFromBackup) {
            long afterMark = term.bootMillis() + uptimeAtMark(runtimeInfo) + CLOCK_MARGIN_MILLIS;
            authors.add(new Author.Seen(afterMark, null, afterMark));
        }
        // The count leaves out what the process has copied from a master in between before it was started again.
        boolean trustsCount = isCounted && authors.isEmpty();
        boolean mayEndTorn = known.positionOf(counted) > broker.safeEnd();
        boolean isCountEnough = trustsCount && (estimate.isEmpty() || storedBytes == 0);
        if (isCountEnough && !mayEndTorn) {
            return CompletableFuture.completedStage(estimate); // saves the search
        }
        authors.add(author(settings, runtimeInfo));
        long indexedTo = usesDLedger ? end : end - RuntimeInfo.notIndexedBytes(runtimeInfo);
        FirstMessageSearch search = new FirstMessageSearch(broker, authors, end, isOn(settings, "enableCompaction"));
        // A restart without a slave that has lost no known message must not stop the gateway while no name server
        // answers.
        boolean mayEstimate = trustsCount && known.positionOf(counted) >= known.mark();
        return search.run(nameServer, mayEstimate ? OptionalLong.of(counted) : OptionalLong.empty())
                .thenApply(gap -> {
                    if (isCountEnough && !gap.endsAtTorn()) {
                        return estimate; // unlike the search, it needs no clock
                    }
                    if (gap.to() > indexedTo) {
                        throw new GatewayException(Category.RETRY, broker + " has not indexed its first message yet");
                    }
                    // Without an election, RocketMQ counts the entries of its queues only when it starts. A slave that
                    // has copied messages since then would confirm new ones, and drop their entries as repeats.
                    // (MasterChangeTest#usesNoSlaveThatWasPromotedWithoutARestart)
                    if (ranAtMark
                            && !isElected(term, settings)
                            && gap.lastOldMillis() > term.bootMillis() + CLOCK_MARGIN_MILLIS) {
                        throw outdated("it was promoted without a restart, so it would drop new messages");
                    }
                    long start = usesDLedger ? gap.to() : startIn(gap, isCounted ? counted : -1, settings);
                    return estimate.isPresent() || ifCut(gap.to()).isPresent()
                            ? OptionalLong.of(start)
                            : OptionalLong.empty();
                });
    }

    private GatewayException outdated(String how) {
        broker.foundOutdated(how);
        return new GatewayException(Category.RETRY, broker + ": " + how);
    }

    /**
     * Readers can take any offset in the gap. But a lost message may have been in it, and is stored again only if it lies
     * behind the start. See {@code MasterChangeTest#startsBehindTheLastOldMessageIfTheFirstNewOnesCannotBeSeen}.
     *
     * @param counted where the master's messages begin by its own count, which lacks those that it is storing; -1 for none
     */
    private long startIn(FirstMessageSearch.Gap gap, long counted, Map<String, String> settings) {
        long latest = counted < 0 ? gap.to() : Math.min(counted, gap.to());
        long earliest = gap.from() < 0 ? latest : gap.from();
        // A planned restart must not look like a loss. And while RocksDB is rebuilt, old messages cannot be seen yet.
        boolean startsAtCount = counted >= 0
                && (known.positionOf(latest) >= known.mark()
                        || (counted <= gap.to() && BrokerFacts.isRocksDb(settings, "storeType")));
        // No safe message needs to be stored again. Subscribers would get the unseen ones among them twice.
        long safe = known.offsetOf(broker.safeEnd());
        return Math.clamp(Math.max(safe, startsAtCount ? counted : 0), earliest, gap.to());
    }

    /**
     * The masters that may have served between the known one and the present one. For example, a slave that is behind takes over,
     * and stores messages of services at offsets that readers have passed. The first server copies this log, and becomes the master
     * again. If the generation began at its own first message, the readers would skip those of the slave. See
     * {@code MasterChangeTest#findsTheMessagesOfAMasterThatFailedBeforeTheMetadataHadIt} and
     * {@code MasterChangeTest#findsTheMessagesOfAMasterThatNoGatewayHasMet}.
     */
    private List<Author> mastersBetween(MasterTerm term, Map<String, String> runtimeInfo) {
        List<Author> between = new ArrayList<>(unstored);
        between.removeIf(former -> former.sinceMillis() == term.bootMillis());
        SocketAddress knownStoreHost = storeHostAt(broker.addressOfKnownMaster());
        if (broker.hadSlave() && knownStoreHost != null) {
            long markMillis = term.bootMillis() + uptimeAtMark(runtimeInfo);
            between.add(new Author.Unseen(markMillis, knownStoreHost, markMillis + CLOCK_MARGIN_MILLIS));
        }
        return between;
    }

    /** A master registers with the address that it writes into its messages. Null for a name: see {@link #storeHost}. */
    private static @Nullable SocketAddress storeHostAt(@Nullable String address) {
        if (address == null) {
            return null;
        }
        int colon = address.lastIndexOf(':');
        InetAddress ip = NetUtil.createInetAddressFromIpAddressString(address.substring(0, colon));
        return ip == null ? null : new InetSocketAddress(ip, Integer.parseInt(address.substring(colon + 1)));
    }

    private long uptimeAtMark(Map<String, String> runtimeInfo) {
        return RuntimeInfo.uptimeMillis(runtimeInfo, nowMillis) - (nowMillis - known.markedMillis());
    }

    private Author.Seen author(Map<String, String> settings, Map<String, String> runtimeInfo) {
        long boot = RuntimeInfo.bootMillis(runtimeInfo);
        long uptime = uptimeAtMark(runtimeInfo);
        return new Author.Seen(
                boot, storeHost(settings, uptime > 0), uptime > 0 ? boot + uptime + CLOCK_MARGIN_MILLIS : boot);
    }

    /**
     * The address that the master writes into its messages; null if its boot time has to tell them from others. A name may
     * stand for another address here than there, so it counts only for a server that ran beside the known master.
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

    /** The epochs of a controller, or the commits of DLedger, cover all masters in between. */
    private static boolean isElected(MasterTerm term, Map<String, String> settings) {
        return term.epoch() > 0 || usesDLedger(settings);
    }

    private static boolean usesDLedger(Map<String, String> settings) {
        return isOn(settings, "enableDLegerCommitLog");
    }

    private static boolean isOn(Map<String, String> settings, String name) {
        return Boolean.parseBoolean(settings.get(name));
    }
}
