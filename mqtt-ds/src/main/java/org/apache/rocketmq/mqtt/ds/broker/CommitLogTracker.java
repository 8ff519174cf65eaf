// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks brokers for the ends of their logs, and starts log generations. Callers share requests. Thread-safe. */
public final class CommitLogTracker {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogTracker.class);
    private static final long TIMEOUT_MILLIS = 1_500;

    /** For clients that connect again. */
    private static final long LONGEST_WAIT_MILLIS = 500;

    private static final long RETRY_MILLIS = 100;
    private static final long LAST_SAVE_MILLIS = 3_000;

    /** Shorter than the time-out for brokers: without the metadata, this node uses the state that it knows. */
    private static final long METADATA_TIMEOUT_MILLIS = 700;

    private final BrokerCalls calls;
    private final BrokerTable brokers;
    private final Scheduler scheduler;
    private final CommitLogStateStore store;
    private final UnavailableBrokers unavailable;
    private final Supplier<BrokerListener> listener;
    private final Set<Broker> refusing = ConcurrentHashMap.newKeySet(); // logged already
    private final Set<Broker> silent = ConcurrentHashMap.newKeySet(); // did not answer the last request in time
    private final Map<Broker, SharedRequest> requests = new ConcurrentHashMap<>();
    private final Map<Broker, SharedRequest> endRequests = new ConcurrentHashMap<>();
    private final Map<Broker, SharedRequest> adoptions = new ConcurrentHashMap<>();
    private volatile boolean closed;

    CommitLogTracker(
            BrokerCalls calls,
            BrokerTable brokers,
            Scheduler scheduler,
            CommitLogStateStore store,
            UnavailableBrokers unavailable,
            Supplier<BrokerListener> listener) {
        this.calls = calls;
        this.brokers = brokers;
        this.scheduler = scheduler;
        this.store = store;
        this.unavailable = unavailable;
        this.listener = listener;
    }

    /**
     * Asks all brokers, after this call. A broker that does not answer keeps its last known mark. Only the first calls
     * wait for it: a new subscription needs several calls, and its client waits for the SUBACK.
     */
    public CompletionStage<StartPoint> refreshAll() {
        return refreshAll(this::refresh);
    }

    /** Like {@link #refreshAll}, but asks only for the marks, since each new subscription needs them. */
    public CompletionStage<StartPoint> refreshMarks() {
        return refreshAll(broker -> endRequests
                .computeIfAbsent(broker, each -> new SharedRequest(() -> request(each, this::askEndOnce)))
                .send());
    }

    /** Asks for the marks, and returns {@link #marksSince} when all brokers have answered or half a second is over. */
    public CompletionStage<StartPoint> currentMarks(long sinceNanos) {
        return refreshMarks()
                .toCompletableFuture()
                .completeOnTimeout(StartPoint.EARLIEST, LONGEST_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(answered -> marksSince(sinceNanos));
    }

    /** The mark of each broker that has told it since a time. That of others is {@link StartPoint#UNKNOWN}. */
    public StartPoint marksSince(long nanos) {
        return marks(broker -> broker.logEndSince(nanos));
    }

    private CompletionStage<StartPoint> refreshAll(Function<Broker, CompletionStage<Void>> request) {
        List<CompletionStage<Void>> answers = new ArrayList<>();
        for (Broker broker : brokers.all()) {
            if (broker.hasMaster()) {
                CompletionStage<Void> answer = request.apply(broker);
                if (broker.takesMessages() && !silent.contains(broker)) {
                    answers.add(answer);
                }
            }
        }
        return Stages.all(answers).thenApply(done -> knownMarks());
    }

    /** Asks one broker, after this call. Completes with the answer or after the time-out; never fails. */
    public CompletionStage<Void> refresh(Broker broker) {
        return requests.computeIfAbsent(broker, each -> new SharedRequest(() -> request(each, this::askOnce)))
                .send();
    }

    /** The known marks, also of brokers that are down: their messages are not new when they return. */
    public StartPoint knownMarks() {
        return marks(Broker::mark);
    }

    private StartPoint marks(ToLongFunction<Broker> markOf) {
        Map<String, Long> marks = new HashMap<>();
        for (Broker broker : brokers.all()) {
            long mark = markOf.applyAsLong(broker);
            if (mark >= 0) {
                marks.put(broker.name(), mark);
            }
        }
        return new StartPoint(marks);
    }

    /** Whether the state of the commit logs was stored before this node started. */
    public boolean hadEarlierRun() {
        return store.hadEarlierRun();
    }

    /** Where the last run of the gateway ended: later messages are new. Without a last run: {@link #refreshAll}. */
    public CompletionStage<StartPoint> marksOfLastRun() {
        return refreshAll().thenApply(fresh -> hadEarlierRun() ? marks(Broker::lastRunMark) : fresh);
    }

    /** @param ask completes with false if the answer is outdated */
    private CompletionStage<Void> request(Broker broker, Function<Broker, CompletionStage<Boolean>> ask) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        scheduler.after(TIMEOUT_MILLIS, () -> {
            if (!done.isDone()) {
                silent.add(broker);
                done.complete(null);
            }
        });
        attempt(broker, ask, done);
        return done;
    }

    /** Repeats the request while the broker answers with an error, as it does in the first second after its start. */
    private void attempt(Broker broker, Function<Broker, CompletionStage<Boolean>> ask, CompletableFuture<Void> done) {
        boolean mayHaveLostMessages = broker.isSuspect() || broker.progress() == null;
        adopt(mayHaveLostMessages ? List.of(broker) : List.of())
                .thenCompose(adopted -> ask.apply(broker))
                .thenAccept(isCurrent -> {
                    if (isCurrent) {
                        done.complete(null);
                    } else if (!done.isDone()) {
                        attempt(broker, ask, done);
                    }
                })
                .exceptionally(fault -> {
                    GatewayException why = GatewayException.of(fault);
                    if (why.category() == Category.REFUSED && refusing.add(broker)) {
                        LOG.error(
                                "broker={} denies access (expected: its rights are granted): {}",
                                broker,
                                why.getMessage());
                    }
                    if (!done.isDone() && why.isRemoteRefusal()) {
                        scheduler.after(RETRY_MILLIS, () -> attempt(broker, ask, done));
                    } else {
                        LOG.debug("broker={} does not say where its commit log ends: {}", broker, fault.toString());
                        done.complete(null);
                    }
                    return null;
                });
    }

    /** Asks only for the end of the log, and for all figures if messages may be lost or the broker refuses. */
    private CompletionStage<Boolean> askEndOnce(Broker broker) {
        if (broker.isSuspect()
                || broker.progress() == null
                || silent.contains(broker)
                || !broker.takesMessages()
                || !broker.capabilities().tellsLogEnd()) {
            return askOnce(broker);
        }
        long generation = broker.logGeneration();
        long markBefore = broker.mark();
        long askedAtNanos = System.nanoTime();
        return calls.admin()
                .logEnd(broker)
                .handle((end, fault) -> {
                    boolean isComplete = fault == null
                            && broker.logGeneration() == generation
                            && broker.lossAt(end, markBefore) == null;
                    if (isComplete) {
                        broker.sawMessageAt(broker.positionOf(end) - 1);
                        broker.toldLogEnd(askedAtNanos);
                    }
                    return isComplete;
                })
                .thenCompose(isComplete -> isComplete ? CompletableFuture.completedStage(true) : askOnce(broker));
    }

    /** @return false if the log generation changed after the request, so that the answer is outdated */
    private CompletionStage<Boolean> askOnce(Broker broker) {
        long generation = broker.logGeneration();
        long markBefore = broker.mark();
        long askedAtNanos = System.nanoTime();
        int connectionsEnded = broker.interruptedSends().connectionsEnded();
        return calls.admin()
                .runtimeInfo(broker)
                .thenCompose(info -> calls.capabilities.afterStart(broker, info).thenApply(known -> info))
                .thenCompose(info -> {
                    unavailable.answered(broker);
                    broker.interruptedSends().brokerAnswered(connectionsEnded);
                    refusing.remove(broker);
                    silent.remove(broker);
                    return broker.logGeneration() == generation
                            ? handle(broker, markBefore, askedAtNanos, info)
                            : CompletableFuture.completedStage(false);
                });
    }

    private CompletionStage<Boolean> handle(
            Broker broker, long markBefore, long askedAtNanos, Map<String, String> runtimeInfo) {
        String end = runtimeInfo.get(BrokerProgress.LOG_END);
        if (end == null) {
            throw new GatewayException(Category.FATAL, broker + " does not report " + BrokerProgress.LOG_END);
        }
        BrokerProgress progress = BrokerProgress.of(
                askedAtNanos,
                Long.parseLong(end),
                runtimeInfo,
                broker.capabilities().indexesAfterFlush());
        CommitLogState first = broker.firstAt(progress.end());
        CommitLogState next = first == null ? broker.lossAt(progress.end(), markBefore) : first;
        if (next == null) {
            accept(broker, markBefore, progress);
            return CompletableFuture.completedStage(true);
        }
        return store.begin(broker, next).thenCompose(begun -> {
            if (begun) {
                accept(broker, markBefore, progress);
                return CompletableFuture.completedStage(true);
            }
            return adopt(List.of(broker)).thenApply(adopted -> false);
        });
    }

    private void accept(Broker broker, long markBefore, BrokerProgress progress) {
        boolean isFirstAnswer = broker.progress() == null;
        boolean isLoss = broker.endsAt(progress.end(), markBefore);
        broker.says(progress);
        if (isLoss) {
            listener.get().onLoss(broker);
        }
        if (isFirstAnswer) {
            save();
            listener.get().onAvailable(broker);
        }
    }

    /** Reads a log generation that this node does not know from the metadata. Takes a limited time; never fails. */
    public CompletionStage<Void> adopt(Broker broker) {
        return adoptions
                .computeIfAbsent(broker, each -> new SharedRequest(() -> adopt(List.of(each))))
                .send();
    }

    /** Takes over the state that other nodes stored. Completes after the time-out at the latest; never fails. */
    CompletionStage<Void> adopt(Collection<Broker> some) {
        if (some.isEmpty() || closed) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        scheduler.after(METADATA_TIMEOUT_MILLIS, () -> done.complete(null));
        store.adopt(some).whenComplete((withLoss, fault) -> {
            if (fault == null) {
                withLoss.forEach(broker -> listener.get().onLoss(broker));
            } else {
                LOG.warn("the state of {} in the metadata cannot be read: {}", some, fault.toString());
            }
            done.complete(null);
        });
        return done;
    }

    void save() {
        CompletionStage<Void> unused = write();
    }

    /** Never fails. */
    private CompletionStage<Void> write() {
        return store.save(brokers.all()).thenCompose(this::adopt).exceptionally(fault -> {
            LOG.warn("the state of the commit logs cannot be stored: {}", fault.toString());
            return null;
        });
    }

    /** Waits a short time for a last save. Does not read the metadata from now on, since it is closed next. */
    void close() {
        closed = true;
        write().toCompletableFuture()
                .completeOnTimeout(null, LAST_SAVE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
