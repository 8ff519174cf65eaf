// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.remoting.protocol.EpochEntry;

/**
 * Compares the master of a broker with the one that reported the mark, and finds the offset from which on their logs
 * may differ. The end of the log does not show that: other producers may have written beyond the mark. See ADR 003.
 *
 * @param known the state before the master was asked
 * @param isMarkComplete false if sessions may have read beyond the mark, because a gateway crashed before it stored it
 * @param askedMillis when the runtime info was requested, by the gateway's clock
 */
record MasterChange(
        BrokerAdmin admin,
        NameServerCalls nameServer,
        Broker broker,
        CommitLogState known,
        boolean isMarkComplete,
        long askedMillis) {

    /** The uptime is rounded to seconds, and the clocks of two masters differ a little. No failover is faster. */
    private static final long CLOCK_MARGIN_MILLIS = 2_000;

    /** @param newFrom the offset at which a log generation starts; empty if the new master has all known messages */
    record Result(MasterTerm term, OptionalLong newFrom) {}

    CompletionStage<Result> find(Map<String, String> settings, Map<String, String> runtimeInfo) {
        CompletionStage<List<EpochEntry>> epochs = isOn(settings, "enableControllerMode")
                ? admin.epochs(broker)
                : CompletableFuture.completedStage(List.of());
        return epochs.thenCompose(all -> {
            MasterTerm term = new MasterTerm(BrokerProgress.bootMillis(runtimeInfo), MasterTerm.latestEpoch(all));
            return newFrom(term, all, settings, runtimeInfo).thenApply(offset -> new Result(term, offset));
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
            // A process that was a slave in between also has the epoch of the other master.
            boolean wasElectedAgain = starts.size() == 1 && term.bootMillis() == before.bootMillis();
            return CompletableFuture.completedStage(
                    wasElectedAgain ? OptionalLong.empty() : ifCut(Collections.min(starts)));
        }
        if (!before.isKnown() || term.bootMillis() == before.bootMillis()) {
            return CompletableFuture.completedStage(OptionalLong.empty());
        }
        boolean usesDLedger = isOn(settings, "enableDLegerCommitLog");
        long uptimeMillis = BrokerProgress.uptimeMillis(runtimeInfo, askedMillis);
        if (uptimeMillis <= broker.host().millis() - known.markedMillis()) {
            return afterStart(term.bootMillis(), runtimeInfo, usesDLedger);
        }
        if (term.epoch() > 0 && term.epoch() < before.epoch()) {
            throw new GatewayException(
                    Category.RETRY, broker + " is in epoch " + term.epoch() + " (expected: " + before.epoch() + ")");
        }
        if (usesDLedger) { // only a follower with all committed messages is elected
            return CompletableFuture.completedStage(OptionalLong.empty());
        }
        // A running slave was promoted. Its own messages are those that are younger than the mark.
        long markedByItsClock = term.bootMillis() + uptimeMillis - (askedMillis - known.markedMillis());
        return firstSince(markedByItsClock + CLOCK_MARGIN_MILLIS, runtimeInfo).thenApply(this::ifCut);
    }

    /**
     * The master has started since the mark. Its log ended then at about its present end minus the bytes that it has
     * stored, which saves the search after most starts. DLedger does not count the headers of its entries.
     */
    private CompletionStage<OptionalLong> afterStart(
            long bootMillis, Map<String, String> runtimeInfo, boolean usesDLedger) {
        long storedBytes = usesDLedger ? -1 : BrokerProgress.storedBytes(runtimeInfo);
        if (storedBytes < 0) {
            return firstSince(bootMillis, runtimeInfo).thenApply(this::ifCut);
        }
        OptionalLong estimate = ifCut(Math.max(0, BrokerProgress.logEnd(runtimeInfo) - storedBytes));
        return estimate.isEmpty() || storedBytes == 0
                ? CompletableFuture.completedStage(estimate)
                : firstSince(bootMillis, runtimeInfo).thenApply(OptionalLong::of);
    }

    private CompletionStage<Long> firstSince(long millis, Map<String, String> runtimeInfo) {
        return new FirstMessageSearch(admin, broker, millis, BrokerProgress.logEnd(runtimeInfo)).run(nameServer);
    }

    /** A generation that starts exactly at the new messages does no harm, even if nothing was lost. */
    private OptionalLong ifCut(long firstNewOffset) {
        boolean mayBeCut =
                known.positionOf(firstNewOffset) < known.mark() || (!isMarkComplete && known.hasSpareGenerations());
        return mayBeCut ? OptionalLong.of(firstNewOffset) : OptionalLong.empty();
    }

    private static boolean isOn(Map<String, String> settings, String name) {
        return Boolean.parseBoolean(settings.get(name));
    }
}
