// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.MasterChange.Result;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a master once for the end of its log, with the cheapest request that is enough, and updates the {@link Broker}.
 * Starts a log generation if messages are lost. One request runs at a time.
 */
final class CommitLogCheck {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogCheck.class);

    enum Verdict {
        NOTHING_LOST,
        NEW_GENERATION,
        /** The master or the log generation changed while the broker was asked. */
        OUTDATED,
        /** Another node has stored a generation or a master, which has to be adopted. */
        PRECEDED
    }

    private final BrokerCalls calls;
    private final NameServerCalls nameServer;
    private final CommitLogStateStore store;
    private final Broker broker;

    // As they were before the first request:
    private final int absences;
    private final CommitLogState known;
    private final long markBefore;
    private final long askedAtNanos;

    CommitLogCheck(BrokerCalls calls, NameServerCalls nameServer, CommitLogStateStore store, Broker broker) {
        this.calls = calls;
        this.nameServer = nameServer;
        this.store = store;
        this.broker = broker;
        this.askedAtNanos = calls.host().nanos();
        this.absences = broker.doubts.absences();
        this.known = broker.logState();
        this.markBefore = known.firstMark() < 0 ? -1 : known.mark();
    }

    /** Fails if the server does not answer, answers with an error, or is not the master. */
    CompletionStage<Verdict> run(boolean withProgress) {
        boolean isEndEnough = !withProgress
                && !broker.doubts.mayHaveOtherMaster()
                && !broker.rebuildsQueues
                && broker.progress() != null;
        if (!isEndEnough || broker.logEndRequest != LogEndRequest.REPLICATION_STATUS) {
            return askRuntimeInfo();
        }
        return mayHaveOtherMaster() // a silent master may be overloaded, and its epochs cost it nothing
                ? calls.admin().epochs(broker).thenCompose(all -> isSameEpoch(all) ? askStatus() : askRuntimeInfo())
                : askStatus();
    }

    private boolean isSameEpoch(List<EpochEntry> epochs) {
        return MasterTerm.latestEpoch(epochs) == known.term().epoch();
    }

    private CompletionStage<Verdict> askStatus() {
        return calls.admin().replicationStatus(broker).thenCompose(status -> handleStatus(status.orElse(null)));
    }

    /** A controller may have elected other masters while this one was silent. */
    private boolean mayHaveOtherMaster() {
        return broker.doubts.mayHaveOtherMaster()
                || (broker.isSuspect() && known.term().epoch() > 0);
    }

    private boolean isOutdated() {
        return broker.doubts.absences() != absences || broker.logGeneration() != known.generation();
    }

    private boolean reachesMark(long end) {
        return known.positionOf(end) >= markBefore;
    }

    private CompletionStage<Verdict> handleStatus(@Nullable HARuntimeInfo status) {
        if (status == null) {
            broker.logEndRequest = LogEndRequest.COSTLY_RUNTIME_INFO;
            return askRuntimeInfo();
        }
        if (!reachesMark(status.getMasterCommitLogMaxOffset())) { // a slave reports 0
            broker.wasAway();
        }
        if (isOutdated()) {
            return CompletableFuture.completedStage(Verdict.OUTDATED);
        }
        broker.reaches(status.getMasterCommitLogMaxOffset());
        broker.toldLogEnd(askedAtNanos);
        broker.doubts.checked(absences);
        return CompletableFuture.completedStage(Verdict.NOTHING_LOST);
    }

    /** Asks for the role first: the log of a former master ends anywhere, and a slave can be promoted at any time. */
    private CompletionStage<Verdict> askRuntimeInfo() {
        return mayHaveOtherMaster() && known.term().isKnown()
                ? calls.admin().settingsOfMaster(broker).thenCompose(this::askRuntimeInfo)
                : askRuntimeInfo(null);
    }

    private CompletionStage<Verdict> askRuntimeInfo(@Nullable Map<String, String> settings) {
        long askedMillis = calls.host().millis();
        return calls.admin().runtimeInfo(broker).thenCompose(info -> {
            if (BrokerProgress.logEnd(info) < 0) {
                throw new GatewayException(Category.FATAL, broker + " does not report " + BrokerProgress.LOG_END);
            }
            return findChange(settings, info, askedMillis)
                    .thenCompose(change -> afterStart(info).thenCompose(isUsable -> handle(change, info)));
        });
    }

    /** Fails while a master that has started anew rebuilds its queues, so that they are neither read nor written. */
    private CompletionStage<Void> afterStart(Map<String, String> info) {
        return calls.capabilities
                .afterStart(broker, info)
                .thenCompose(asked -> isOutdated()
                        ? CompletableFuture.completedStage(null)
                        : calls.rebuilds.require(broker, BrokerProgress.bootMillis(info)));
    }

    private CompletionStage<Result> findChange(
            @Nullable Map<String, String> settings, Map<String, String> info, long askedMillis) {
        long bootMillis = BrokerProgress.bootMillis(info);
        boolean isMarkComplete = broker.progress() != null || store.isLastMark(broker.name(), known.mark());
        MasterChange change = new MasterChange(calls.admin(), nameServer, broker, known, isMarkComplete, askedMillis);
        if (bootMillis == 0) {
            return CompletableFuture.completedStage(new Result(MasterTerm.UNKNOWN, OptionalLong.empty()));
        }
        if (settings != null) {
            return change.find(settings, info);
        }
        if (!known.term().isKnown()) {
            return calls.admin().settingsOfMaster(broker).thenCompose(found -> change.find(found, info));
        }
        if (bootMillis != known.term().bootMillis() || !reachesMark(BrokerProgress.logEnd(info))) {
            broker.wasAway(); // makes this check outdated; the next one asks for the role
        }
        return CompletableFuture.completedStage(new Result(known.term(), OptionalLong.empty()));
    }

    private CompletionStage<Verdict> handle(Result change, Map<String, String> info) {
        if (isOutdated()) {
            return CompletableFuture.completedStage(Verdict.OUTDATED);
        }
        long end = BrokerProgress.logEnd(info);
        CommitLogState next = stateToStore(change, end);
        if (next == null) {
            return continueIn(change.term(), end, info);
        }
        return store.begin(broker, next).thenApply(isStored -> {
            if (!isStored) {
                return Verdict.PRECEDED;
            }
            boolean isNew = broker.begin(next);
            if (isNew) {
                logGeneration(next);
            }
            accept(change.term(), end, info);
            return isNew ? Verdict.NEW_GENERATION : Verdict.NOTHING_LOST;
        });
    }

    private CompletionStage<Verdict> continueIn(MasterTerm term, long end, Map<String, String> info) {
        long now = calls.host().millis();
        CompletionStage<Boolean> agreed = known.term().isKnown() && !term.equals(known.term())
                ? store.enter(broker, known.inTerm(term, now).reaching(end, now))
                : CompletableFuture.completedStage(true);
        return agreed.thenApply(isAgreed -> {
            if (!isAgreed || isOutdated()) {
                return isAgreed ? Verdict.OUTDATED : Verdict.PRECEDED;
            }
            accept(term, end, info);
            return Verdict.NOTHING_LOST;
        });
    }

    /** The first state or the next generation, which all nodes must agree on; null if there is none. */
    private @Nullable CommitLogState stateToStore(Result change, long end) {
        long now = calls.host().millis();
        if (known.firstMark() < 0) {
            return broker.logState().inTerm(change.term(), now).firstAt(end, now);
        }
        CommitLogState inTerm = known.inTerm(change.term(), now);
        return change.newFrom().isPresent()
                ? inTerm.nextGeneration(Math.min(change.newFrom().getAsLong(), end), end, now)
                : inTerm.lossAt(end, markBefore, now);
    }

    private void logGeneration(CommitLogState next) {
        long start = next.starts().get(0);
        if (reachesMark(start)) {
            broker.generationWithoutLoss = next.generation();
            LOG.info(
                    "broker={} changed while no gateway ran: log generation {} starts at {}",
                    broker,
                    next.generation(),
                    start);
        } else {
            LOG.warn(
                    "broker={} has lost part of its commit log: log generation {} starts at {} (expected: at {} or later)",
                    broker,
                    next.generation(),
                    start,
                    CommitLogState.offsetOf(markBefore));
        }
    }

    private void accept(MasterTerm term, long end, Map<String, String> info) {
        if (mayHaveOtherMaster() || broker.logEndRequest == LogEndRequest.RUNTIME_INFO) {
            broker.logEndRequest = LogEndRequest.of(info);
        }
        broker.enter(term); // before the mark moves: the former term must not be stored with it
        broker.reaches(end);
        broker.says(
                BrokerProgress.of(askedAtNanos, end, info, broker.capabilities().indexesAfterFlush()));
        broker.doubts.checked(absences);
    }
}
