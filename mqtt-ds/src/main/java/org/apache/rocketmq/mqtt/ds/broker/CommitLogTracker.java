// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.CommitLogCheck.Verdict;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.health.PacedProbe;
import org.apache.rocketmq.mqtt.ds.broker.health.PacedProbe.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState.Room;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps the marks and log generations of all brokers up to date. Callers share requests. Any thread may call; the checks run on one. */
public final class CommitLogTracker {

    private static final Logger LOG = LoggerFactory.getLogger(CommitLogTracker.class);

    /** Between polls of a broker that has no cheap request for the end of its log. */
    private static final long COSTLY_POLL_NANOS = 60_000_000_000L;

    private static final long LAST_SAVE_MILLIS = 3_000;

    private final BrokerCalls calls;
    private final NameServerCalls nameServer;
    private final BrokerTable brokers;

    /** Each client keeps the marks of its start, so equal ones are shared. */
    private volatile StartPoint lastMarks = StartPoint.EARLIEST;

    private final Scheduler scheduler;
    private final CommitLogStateStore store;
    private final UnavailableBrokers unavailable;
    private final Supplier<BrokerListener> listener;
    private final Map<Broker, Master> masters = new ConcurrentHashMap<>();
    private final Map<Broker, SharedRequest<Void>> adoptions = new HashMap<>(); // of the owner
    private final Map<Broker, Room> loggedRooms = new ConcurrentHashMap<>();
    private final Executor owner;
    private volatile boolean closed;

    /** A former master that hangs must not delay the requests to the new one. */
    private record Master(String address, PacedProbe probe, ProgressCheck progress) {}

    CommitLogTracker(
            BrokerCalls calls,
            NameServerCalls nameServer,
            BrokerTable brokers,
            Scheduler scheduler,
            CommitLogStateStore store,
            Supplier<BrokerListener> listener) {
        this.calls = calls;
        this.owner = calls.connections.owner;
        this.nameServer = nameServer;
        this.brokers = brokers;
        this.scheduler = scheduler;
        this.store = store;
        this.unavailable = calls.connections.unavailable;
        this.listener = listener;
    }

    /**
     * Asks all brokers, after this call. Waits for slow ones. A broker that has failed keeps the last mark that it reported, which is not behind any new message, and later calls do not wait for it until it has answered.
     */
    public CompletionStage<StartPoint> refreshAll() {
        return refreshAll(broker -> true);
    }

    /** Like {@link #refreshAll} without a caller who needs the answers: costly requests are rare. */
    CompletionStage<StartPoint> poll() {
        long recently = calls.host().nanos() - COSTLY_POLL_NANOS;
        return refreshAll(broker -> broker.logEndRequest != LogEndRequest.COSTLY_RUNTIME_INFO
                || broker.isSuspect()
                || broker.logEndSince(recently) == StartPoint.UNKNOWN);
    }

    /** Renews the leases of epochs, so that answers need not wait for that: see {@link Broker#isEpochOverdue}. */
    void confirmEpochs() {
        for (Broker broker : brokers.all()) {
            if (broker.hasEpochLease() && broker.answers() && !broker.mayHaveOtherLog()) {
                var _ = refreshMark(broker);
            }
        }
    }

    /** Asks for the marks, and returns {@link #marksSince} when all brokers have answered or failed. */
    public CompletionStage<StartPoint> currentMarks(long sinceNanos) {
        return refreshAll().thenApply(asked -> marksSince(sinceNanos));
    }

    /** The mark of each broker that has told it since a time. That of others is {@link StartPoint#UNKNOWN}. */
    public StartPoint marksSince(long nanos) {
        return marks(broker -> broker.logEndSince(nanos));
    }

    private CompletionStage<StartPoint> refreshAll(Predicate<Broker> isAsked) {
        List<CompletionStage<Void>> answers = new ArrayList<>();
        for (Broker broker : brokers.all()) {
            if (broker.hasMaster() && isAsked.test(broker)) {
                PacedProbe probe = probeOf(broker);
                CompletionStage<Void> answer = probe.send(false);
                // A new connection shows at once whether a broker that lost one has failed.
                boolean mayAnswer = broker.answers()
                        || Failure.NO_CONNECTION.equals(broker.outage.get().failure());
                if (mayAnswer && !probe.isLate()) {
                    answers.add(answer);
                }
            }
        }
        return Stages.all(answers).thenApply(done -> knownMarks());
    }

    /** Asks one broker, after this call. Completes when it has answered or failed; never fails. */
    public CompletionStage<Void> refreshMark(Broker broker) {
        return probeOf(broker).send(false);
    }

    /** Like {@link #refreshMark}, and updates {@link Broker#progress}. That is costly for RocketMQ 5. */
    public CompletionStage<Void> refresh(Broker broker) {
        return probeOf(broker).send(true);
    }

    /**
     * Like {@link #refresh}, with cheap requests if the broker knows them.
     *
     * @param topic one that the gateway may send to
     */
    public CompletionStage<Void> refreshProgress(Broker broker, String topic) {
        return masterOf(broker).progress().run(topic);
    }

    private PacedProbe probeOf(Broker broker) {
        return masterOf(broker).probe();
    }

    private Master masterOf(Broker broker) {
        return masters.compute(broker, (each, known) -> {
            String address = each.address();
            if (known != null && known.address().equals(address)) {
                return known;
            }
            PacedProbe probe = new PacedProbe(
                    withProgress -> ask(each, withProgress), () -> calls.connections.ping(address), owner, scheduler);
            return new Master(address, probe, new ProgressCheck(calls, each, probe, scheduler));
        });
    }

    /** The known marks, also of brokers that are down: their messages are not new when they return. */
    public StartPoint knownMarks() {
        StartPoint last = lastMarks;
        int known = 0;
        boolean isSame = true;
        for (Broker broker : brokers.all()) {
            long mark = broker.mark();
            known += mark >= 0 ? 1 : 0;
            isSame &= mark == last.marks().getOrDefault(broker.name(), -1L);
        }
        if (!isSame || known != last.marks().size()) {
            last = marks(Broker::mark);
            lastMarks = last;
        }
        return last;
    }

    /** See {@link Broker#firstMark}. */
    public StartPoint firstMarks() {
        return marks(Broker::firstMark);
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

    private CompletionStage<Outcome> ask(Broker broker, boolean withProgress) {
        boolean isFirst = broker.progress() == null;
        boolean mayHaveRestarted = broker.mayHaveOtherLog();
        int connectionsEnded = broker.interruptedSends().connectionsEnded();
        return new CommitLogCheck(calls, nameServer, store, broker, () -> read(List.of(broker)))
                .run(withProgress)
                .thenApply(verdict -> {
                    if (mayHaveRestarted) { // or the next message would find the dead link, and move its topics
                        calls.connections.sends.testLink(broker.address());
                    }
                    unavailable.answered(broker);
                    broker.interruptedSends().brokerAnswered(connectionsEnded);
                    broker.denial = null;
                    return handle(broker, verdict, isFirst);
                })
                .exceptionally(fault -> failed(broker, fault));
    }

    private Outcome handle(Broker broker, Verdict verdict, boolean isFirst) {
        if (verdict == Verdict.OUTDATED) {
            return Outcome.OUTDATED;
        }
        broker.outdatedMaster = null;
        if (verdict == Verdict.NEW_GENERATION) {
            onGeneration(broker);
        }
        logRoom(broker);
        if (isFirst) {
            save();
            listener.get().onAvailable(broker);
        }
        return Outcome.ANSWERED;
    }

    private void logRoom(Broker broker) {
        Room room = broker.logState().room();
        if (loggedRooms.put(broker, room) != room && room != Room.AMPLE) {
            BrokerProblem problem = BrokerDiagnosis.ofLog(broker);
            LOG.atLevel(problem.isError() ? Level.ERROR : Level.WARN).log(problem.text());
        }
    }

    private void onGeneration(Broker broker) {
        calls.sharedPulls.failOutdated();
        listener.get().onLoss(broker);
    }

    private Outcome failed(Broker broker, Throwable fault) {
        GatewayException why = GatewayException.of(fault);
        if (why.category() == Category.REFUSED && broker.denial == null) {
            broker.denial = why;
            LOG.error("broker={} denies access (expected: its rights are granted): {}", broker, why.getMessage());
        }
        LOG.debug("broker={} does not say where its commit log ends: {}", broker, fault.toString());
        if (why.isRemoteRefusal()) {
            return Outcome.REFUSED;
        }
        broker.wasAway();
        broker.rebuildsQueues = false; // it may be down instead; sends wait for the next check all the same
        broker.outdatedMaster = null;
        boolean wasCutOff = AsyncRemotingClient.isDisconnected(fault) && !AsyncRemotingClient.wasNotSent(fault);
        return wasCutOff ? Outcome.REFUSED : Outcome.UNANSWERED;
    }

    /** Reads a log generation that this node does not know from the metadata. Takes a limited time; never fails. */
    public CompletionStage<Void> adopt(Broker broker) {
        return Stages.start(
                () -> adoptions
                        .computeIfAbsent(broker, each -> new SharedRequest<>(() -> adopt(List.of(each))))
                        .send(),
                owner);
    }

    /** Like {@link #read}, for callers that try again later. Never fails. */
    CompletionStage<Void> adopt(Collection<Broker> some) {
        if (some.isEmpty() || closed) {
            return CompletableFuture.completedStage(null);
        }
        return Stages.invoke(() -> read(some))
                .exceptionallyAsync(
                        fault -> {
                            LOG.warn("the state of {} in the metadata cannot be read: {}", some, fault.toString());
                            return null;
                        },
                        owner);
    }

    /** Takes over the state that other nodes stored. */
    private CompletionStage<Void> read(Collection<Broker> some) {
        return store.adopt(some, owner).thenAccept(withLoss -> withLoss.forEach(this::onGeneration));
    }

    void save() {
        var _ = write();
    }

    /** Never fails. */
    private CompletionStage<Void> write() {
        return store.save(brokers.all()).thenCompose(this::adopt).exceptionally(CommitLogTracker::notStored);
    }

    private static @Nullable Void notStored(Throwable fault) {
        LOG.warn("the state of the commit logs cannot be stored: {}", fault.toString());
        return null;
    }

    /** Waits a short time for a last save. Does not read the metadata from now on, since it is closed next. */
    void close() {
        closed = true;
        CompletionStage<Void> saved = write().thenCompose(written -> store.saveLastMarks(brokers.all()));
        Host host = calls.host();
        host.join(host.within(Duration.ofMillis(LAST_SAVE_MILLIS), saved).exceptionally(CommitLogTracker::notStored));
    }
}
