// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterChange;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterChange.Result;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RuntimeInfo;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a master once for the end of its log, with the cheapest request that is enough, and updates the {@link Broker}.
 * Starts a log generation if messages are lost. A new master or generation is used only when the metadata has it. Decides on the thread that owns the checks.
 */
final class CommitLogCheck {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogCheck.class);

    enum Verdict {
        NOTHING_LOST,
        NEW_GENERATION,
        /** The master or the log generation changed while the broker was asked, here or in the metadata. */
        OUTDATED
    }

    private final BrokerCalls calls;
    private final NameServerCalls nameServer;
    private final CommitLogStateStore store;
    private final Broker broker;
    private final Supplier<CompletionStage<Void>> adopt;
    private final Executor owner;

    // As they were before the first request:
    private final int absences;
    private final CommitLogState known;
    private final long markBefore;
    private final long askedAtNanos;

    /** @param adopt takes over what other nodes have stored about the broker */
    CommitLogCheck(
            BrokerCalls calls,
            NameServerCalls nameServer,
            CommitLogStateStore store,
            Broker broker,
            Supplier<CompletionStage<Void>> adopt) {
        this.adopt = adopt;
        this.owner = calls.connections.owner;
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
        if (broker.doubts.mayHaveOtherMaster()) {
            return askRuntimeInfo();
        }
        boolean isEndEnough = !withProgress
                && !broker.rebuildsQueues
                && broker.progress() != null
                && broker.logEndRequest == LogEndRequest.REPLICATION_STATUS;
        if (!broker.hasController()) {
            return isEndEnough ? askStatus() : askRuntimeInfo();
        }
        return calls.admin()
                .epochCache(broker)
                .thenComposeAsync(epochs -> handleEpochs(epochs.orElse(null), isEndEnough), owner);
    }

    /** Elections close no connection, and a master can be a slave between two checks. Only its epoch shows that. */
    private CompletionStage<Verdict> handleEpochs(@Nullable EpochEntryCache epochs, boolean isEndEnough) {
        if (epochs == null
                || epochs.getBrokerId() != MixAll.MASTER_ID
                || MasterTerm.latestEpoch(epochs.getEpochList()) != known.term().epoch()) {
            broker.wasAway();
            return CompletableFuture.completedStage(Verdict.OUTDATED);
        }
        if (!isEndEnough) {
            return askRuntimeInfo();
        }
        return broker.doubts.mayBeReplaced() // only the status shows whether its slaves follow it
                ? askStatus()
                : CompletableFuture.completedStage(handleEnd(epochs.getMaxOffset()));
    }

    private CompletionStage<Verdict> askStatus() {
        return calls.admin()
                .replicationStatus(broker)
                .thenComposeAsync(status -> handleStatus(status.orElse(null)), owner);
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
        Verdict verdict = handleEnd(status.getMasterCommitLogMaxOffset());
        if (verdict == Verdict.NOTHING_LOST) {
            broker.doubts.replicatedTo(
                    status.getInSyncSlaveNums() == 0 ? Long.MAX_VALUE : BrokerAdmin.confirmedEndIn(status));
        }
        return CompletableFuture.completedStage(verdict);
    }

    private Verdict handleEnd(long end) {
        if (!reachesMark(end)) { // the status of a slave has 0
            broker.wasAway();
        }
        if (isOutdated()) {
            return Verdict.OUTDATED;
        }
        broker.reaches(end);
        broker.toldLogEnd(askedAtNanos);
        broker.doubts.checked(absences, end);
        return Verdict.NOTHING_LOST;
    }

    /** Asks for the role first: the log of a former master ends anywhere, and a slave can be promoted at any time. */
    private CompletionStage<Verdict> askRuntimeInfo() {
        return broker.doubts.mayHaveOtherMaster() && known.term().isKnown()
                ? calls.admin().settingsOfMaster(broker).thenCompose(this::askRuntimeInfo)
                : askRuntimeInfo(null);
    }

    private CompletionStage<Verdict> askRuntimeInfo(@Nullable Map<String, String> settings) {

        return calls.admin().runtimeInfo(broker).thenCompose(info -> {
            if (RuntimeInfo.logEnd(info) < 0) {
                throw new GatewayException(Category.FATAL, broker + " does not report " + RuntimeInfo.LOG_END);
            }
            return findChange(settings, info)
                    .thenCompose(change -> afterStart(info).thenComposeAsync(isUsable -> handle(change, info), owner));
        });
    }

    /** Fails while a master that has started anew rebuilds its queues, so that they are neither read nor written. */
    private CompletionStage<Void> afterStart(Map<String, String> info) {
        return calls.capabilities
                .afterStart(broker, info)
                .thenCompose(asked -> isOutdated()
                        ? CompletableFuture.completedStage(null)
                        : calls.rebuilds.require(broker, RuntimeInfo.bootMillis(info)));
    }

    private CompletionStage<Result> findChange(@Nullable Map<String, String> settings, Map<String, String> info) {
        long bootMillis = RuntimeInfo.bootMillis(info);
        // Other gateways may have read beyond the mark, and a former master can differ before it. So each new master
        // starts a generation, unless that would cost old messages their positions.
        boolean trustsMark = !known.hasSpareStarts(RuntimeInfo.logStart(info))
                && (broker.progress() != null || store.isLastMark(broker.name(), known.mark()));
        MasterChange change = new MasterChange(
                calls.admin().masterOf(broker),
                nameServer,
                known,
                broker.doubts.mastersSince(known.term()),
                trustsMark,
                store.isFromBackup(broker.name()),
                calls.host().millis());
        if (bootMillis == 0) {
            return CompletableFuture.completedStage(new Result(MasterTerm.UNKNOWN, OptionalLong.empty()));
        }
        if (settings != null) {
            return change.find(settings, info);
        }
        if (!known.term().isKnown()) {
            return calls.admin().settingsOfMaster(broker).thenCompose(found -> change.find(found, info));
        }
        if (bootMillis != known.term().bootMillis() || !reachesMark(RuntimeInfo.logEnd(info))) {
            broker.wasAway(); // makes this check outdated; the next one asks for the role
        }
        return CompletableFuture.completedStage(new Result(known.term(), OptionalLong.empty()));
    }

    private CompletionStage<Verdict> handle(Result change, Map<String, String> info) {
        if (isOutdated()) {
            return CompletableFuture.completedStage(Verdict.OUTDATED);
        }
        if (change.author() != null) {
            broker.doubts.sawMaster(known.term(), change.author());
        }
        long end = RuntimeInfo.logEnd(info);
        boolean wasContinued = isContinued(change.term());
        CommitLogState next = stateToStore(change, end, wasContinued);
        if (next == null && change.term().equals(known.term())) {
            accept(change.term(), end, info);
            return CompletableFuture.completedStage(Verdict.NOTHING_LOST);
        }
        return commit(next, change.term(), end, wasContinued)
                .thenApplyAsync(
                        isStored -> {
                            if (!isStored || (next == null && isOutdated())) {
                                return Verdict.OUTDATED;
                            }
                            boolean isNew = next != null && broker.begin(next);
                            if (isNew) {
                                logGeneration(broker.logState());
                            }
                            accept(change.term(), end, info);
                            return isNew ? Verdict.NEW_GENERATION : Verdict.NOTHING_LOST;
                        },
                        owner);
    }

    /** Stores the next state, or else only the term. False if another node knows more. */
    private CompletionStage<Boolean> commit(
            @Nullable CommitLogState next, MasterTerm term, long end, boolean wasContinued) {
        return adopt.get()
                .thenCompose(adopted -> {
                    if (isOutdated() || broker.mark() != markBefore || isContinued(term) != wasContinued) {
                        return CompletableFuture.completedStage(false);
                    }
                    long now = calls.host().millis();
                    return next == null
                            ? store.enter(broker, known.inTerm(term, now).reaching(end, now))
                            : store.begin(broker, next);
                })
                .exceptionally(fault -> {
                    LOG.warn(
                            "broker={} is not read until the metadata has its new master: {}",
                            broker,
                            fault.toString());
                    // Without a cause, so that it does not count as a failure of the broker.
                    throw new GatewayException(Category.RETRY, "the metadata does not answer");
                });
    }

    /** Whether another gateway reads this master in the known generation. A new one would repeat its messages. */
    private boolean isContinued(MasterTerm term) {
        CommitLogState stored = store.find(broker.name());
        return stored != null
                && stored.generation() == known.generation()
                && stored.term().equals(term);
    }

    /** The first state or the next generation, which all nodes must agree on; null if there is none. */
    private @Nullable CommitLogState stateToStore(Result change, long end, boolean isContinued) {
        long now = calls.host().millis();
        if (known.firstMark() < 0) {
            return broker.logState().inTerm(change.term(), now).firstAt(end, now);
        }
        CommitLogState inTerm = known.inTerm(change.term(), now);
        return change.newFrom().isPresent()
                        && !(isContinued && reachesMark(change.newFrom().getAsLong()))
                ? inTerm.nextGeneration(Math.min(change.newFrom().getAsLong(), end), end, now)
                : inTerm.lossAt(end, markBefore, now);
    }

    private void logGeneration(CommitLogState next) {
        long start = next.starts().get(0);
        if (reachesMark(start)) {
            broker.generationWithoutLoss = next.generation();
            LOG.info(
                    "broker={} was restarted or replaced: log generation {} starts at {}",
                    broker,
                    next.generation(),
                    start);
        } else {
            LOG.warn(
                    "broker={} may have lost part of its commit log: log generation {} starts at {} (expected: at {} or later)",
                    broker,
                    next.generation(),
                    start,
                    known.offsetOf(markBefore));
        }
    }

    private void accept(MasterTerm term, long end, Map<String, String> info) {
        if (broker.doubts.mayHaveOtherMaster() || broker.logEndRequest == LogEndRequest.RUNTIME_INFO) {
            broker.logEndRequest = LogEndRequest.of(info);
        }
        broker.enter(term); // before the mark moves: the former term must not be stored with it
        broker.reaches(end);
        broker.logStart().reported(askedAtNanos, broker.positionOf(RuntimeInfo.logStart(info)));
        broker.reported(
                BrokerProgress.of(askedAtNanos, end, info, broker.capabilities().indexesAfterFlush()));
        broker.doubts.checked(absences, end);
        if (broker.logEndRequest == LogEndRequest.COSTLY_RUNTIME_INFO) {
            broker.doubts.replicatedTo(Long.MAX_VALUE); // it does not tell, and cannot bear a check for each answer
        }
    }
}
