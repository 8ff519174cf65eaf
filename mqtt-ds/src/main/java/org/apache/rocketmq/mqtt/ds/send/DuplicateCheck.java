// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.BrokerProgress;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.apache.rocketmq.mqtt.ds.send.keys.ConfirmedEnds;
import org.apache.rocketmq.mqtt.ds.send.keys.IndexCoverage;
import org.apache.rocketmq.mqtt.ds.send.keys.KeyScanner;
import org.apache.rocketmq.mqtt.ds.send.keys.UnindexedKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a message is already stored, before it is sent again. A wrong "no" stores the message twice, and a
 * broker's index of keys says "no" for a message that it has not reached yet. So each broker is asked in four steps:
 *
 * <ol>
 *   <li>A query for the key, on the connection of the sends. The answer shows that the broker has read all earlier
 *       sends.
 *   <li>The broker's progress, until these sends are stored and indexed.
 *   <li>A second query for the key.
 *   <li>A scan of the consume queue, if the index is missing, or has gaps after a crash or a failover.
 * </ol>
 *
 * <p>Any thread. Keeps one entry for each broker.
 */
final class DuplicateCheck {

    private static final Logger LOG = LoggerFactory.getLogger(DuplicateCheck.class);

    /** Messages that are searched for at a time before they are the next to send. */
    private static final int MOST_EARLY = 128;

    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 100;

    private final Duration patience;
    private final BrokerCalls calls;
    private final BiFunction<Broker, String, CompletionStage<?>> refresh;
    private final ConfirmedEnds confirmedEnds;
    private final Scheduler scheduler;
    private final KeyScanner scanner;
    private final UnindexedKeys unindexed;
    private final AtomicInteger early = new AtomicInteger();
    private final Meters.Counter checks;
    private final Meters.Counter found;
    private final Map<Broker, KeyIndexState> indexes = new ConcurrentHashMap<>();

    /** Whether a broker has kept an index of message keys since its start. See {@link IndexCoverage}. */
    private record KeyIndexState(long bootMillis, long epoch, boolean kept, long logFileBytes, List<Long> cuts) {}

    /** @param since a log position; the message is not before it */
    private record Sought(String key, long since) {}

    /**
     * @param refresh asks a broker for its progress, naming a topic; concurrent callers share one request
     * @param patience with a broker that answers, but makes no progress
     */
    DuplicateCheck(
            BrokerCalls calls,
            BiFunction<Broker, String, CompletionStage<?>> refresh,
            Scheduler scheduler,
            Meters meters,
            Duration patience) {
        this.patience = patience;
        Executor owner = new OwnerLoop(calls.sends().loop());
        this.calls = calls;
        this.refresh = refresh;
        this.confirmedEnds = new ConfirmedEnds(calls, owner);
        this.scheduler = scheduler;
        this.scanner = new KeyScanner(calls::pullFromMaster, owner);
        this.unindexed = new UnindexedKeys(calls::pullFromMaster, scanner, owner);
        this.checks = meters.counter("mqtt_store_searches");
        this.found = meters.counter("mqtt_store_searches_found");
    }

    /** Starts a search early; null if too many early searches run, because each search delays the sends a little. */
    @Nullable
    CompletionStage<Optional<Stored>> ifRoom(Supplier<CompletionStage<Optional<Stored>>> search) {
        if (early.get() >= MOST_EARLY) {
            return null;
        }
        early.incrementAndGet();
        return Stages.invoke(search).whenComplete((stored, fault) -> early.decrementAndGet());
    }

    /**
     * Empty if no broker has the message with this UNIQ_KEY. Fails with RETRY if a broker that may have it is silent.
     *
     * @param since the message is not before these log positions
     */
    CompletionStage<Optional<Stored>> find(
            TopicQueues queues,
            Map<Broker, Optional<QueueAddress>> brokers,
            String topic,
            int hash,
            String key,
            StartPoint since) {
        checks.increment();

        long start = calls.host().nanos();
        List<CompletionStage<Optional<Stored>>> results = new ArrayList<>();
        brokers.forEach((broker, known) -> {
            QueueAddress queue = known.orElseGet(() -> queues.usedAt(broker, hash));
            results.add(findAt(
                    broker,
                    known.map(QueueAddress::topic).orElse(topic),
                    queue,
                    new Sought(key, since.at(broker.name()))));
        });
        return anyOf(results).whenComplete((stored, fault) -> {
            LOG.debug(
                    "topic={} key={} duplicate check took {} ms",
                    topic,
                    key,
                    (calls.host().nanos() - start) / 1_000_000);
            if (fault == null && stored.isPresent()) {
                found.increment();
            }
        });
    }

    /**
     * The first result that has the message, even if other searches have failed. Empty only if all searches have
     * answered "no"; otherwise it fails.
     */
    static CompletionStage<Optional<Stored>> anyOf(List<CompletionStage<Optional<Stored>>> results) {
        CompletionStage<Optional<Stored>> any = CompletableFuture.completedStage(Optional.empty());
        for (CompletionStage<Optional<Stored>> result : results) {
            CompletionStage<Optional<Stored>> before = any;
            any = before.handle((stored, fault) -> fault == null && stored.isPresent()
                            ? before
                            : result.thenCompose(
                                    found -> found.isPresent() ? CompletableFuture.completedStage(found) : before))
                    .thenCompose(either -> either);
        }
        return any;
    }

    private CompletionStage<Optional<Stored>> findAt(
            Broker broker, String topic, @Nullable QueueAddress queue, Sought sought) {
        String key = sought.key();
        // The master is not expected back, so waiting for it would stop all repeated messages for ever. Only a slave
        // that is left can still tell. (DuplicateCheckTest#waitsForABrokerThatIsAwayUntilItIsRemoved)
        if (broker.isRemoved()) {
            return calls.keys()
                    .findAtSlave(broker, topic, key)
                    .thenApply(position -> position.map(at -> new Stored(broker, at, topic)));
        }
        CompletionStage<Optional<Long>> atMaster = broker.hasMaster()
                ? findAtMaster(broker, topic, queue, sought)
                : CompletableFuture.failedStage(new GatewayException(
                        Category.RETRY, broker + " is away and may have message " + key + " of topic " + topic));
        // If the master cannot answer, a slave's "yes" counts, but not its "no": the slave may be behind.
        // (DuplicateCheckTest#believesASlaveThatHasTheMessageWhileTheMasterCannotTell) With a controller, not even its
        // "yes" counts. The slave may be the replaced master, which has stored the message after the election and is
        // about to delete it. (DuplicateCheckTest#believesNoSlaveOfAController)
        return atMaster.handle((position, fault) -> fault == null || broker.hasController()
                        ? atMaster
                        : calls.keys().findCopy(broker, topic, key).thenApply(copied -> {
                            if (copied.isEmpty()) {
                                throw GatewayException.of(fault); // the master may still have the message
                            }
                            return copied;
                        }))
                .thenCompose(position -> position)
                .thenApply(position -> position.map(at -> new Stored(broker, at, topic)));
    }

    /** Uses the connection of the sends first: the answer shows that the broker has read all earlier sends. */
    private CompletionStage<Optional<Long>> findAtMaster(
            Broker broker, String topic, @Nullable QueueAddress queue, Sought sought) {
        int connectionsEnded = broker.interruptedSends().connectionsEnded();
        return calls.keys()
                .find(broker, topic, sought.key())
                .thenCompose(position -> position.isPresent()
                        ? CompletableFuture.completedStage(position)
                        : interruptedSendsRead(broker, connectionsEnded)
                                .thenCompose(read -> findWhenIndexed(broker, topic, queue, sought)));
    }

    private CompletionStage<Optional<Long>> findWhenIndexed(
            Broker broker, String topic, @Nullable QueueAddress queue, Sought sought) {
        long since = calls.host().nanos();
        // Without the pause, the broker's answer could not tell earlier sends from new ones.
        return afterPause(since, new IndexWait(broker, topic, since)::poll)
                .thenCompose(progress -> calls.keys()
                        .find(broker, topic, sought.key())
                        .thenCompose(position -> position.isPresent()
                                ? CompletableFuture.completedStage(position)
                                : findBeyondIndex(broker, topic, queue, sought, progress)));
    }

    /**
     * The fourth step. If an operator has forbidden reading at the broker, the index alone decides. Each repeated
     * message is searched for at all brokers, so waiting for this broker would stop the messages to all others.
     * See {@code DuplicateCheckTest#usesOnlyTheIndexOfABrokerThatNobodyMayRead}.
     */
    private CompletionStage<Optional<Long>> findBeyondIndex(
            Broker broker, String topic, @Nullable QueueAddress queue, Sought sought, BrokerProgress progress) {
        CompletionStage<Optional<Long>> position = queue == null
                ? requireNoTopic(broker, topic, sought.key())
                : indexOf(broker, progress).thenCompose(index -> scan(queue, sought, index));
        return position.exceptionallyCompose(fault -> GatewayException.of(fault).isRemoteRefusal()
                ? calls.admin()
                        .forbidsPulls(broker, topic)
                        .thenCompose(
                                isClosed -> isClosed ? CompletableFuture.completedStage(Optional.empty()) : position)
                : position);
    }

    /**
     * A broker hangs with a send in its socket, and that connection ends. The broker wakes up, and answers our query on
     * a new connection before it reads the old socket. So we give it time to read the sends of connections that had
     * ended before its last answer. That spares RocketMQ's consumers a second copy; readers of light queues skip the
     * copy however late it is.
     * See {@code DuplicateCheckTest#waitsOnceUntilTheBrokerHasReadTheSendsOfAnEndedConnection}.
     */
    private CompletionStage<Void> interruptedSendsRead(Broker broker, int ended) {
        broker.interruptedSends().brokerAnswered(ended);
        long wait = broker.interruptedSends().unreadForMillis();
        if (wait == 0) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> read = new CompletableFuture<>();
        scheduler.after(wait, () -> read.complete(null));
        return read;
    }

    /**
     * The name server lists no queues of the topic at this broker, so there is nothing to scan. That list may be
     * outdated. If the broker itself has the topic, the search fails: a "no" would have skipped the scan.
     * See {@code DuplicateCheckTest#usesOnlyTheIndexOfABrokerThatNobodyMayRead}.
     */
    private CompletionStage<Optional<Long>> requireNoTopic(Broker broker, String topic, String key) {
        return calls.admin().hasTopic(broker, topic).thenApply(has -> {
            if (has) {
                throw new GatewayException(
                        Category.RETRY,
                        broker + " may have message " + key + ", but its queues of " + topic + " are unknown");
            }
            return Optional.empty();
        });
    }

    /** Waits until all sends before a time are indexed or dropped. One poll runs at a time, and owns the state. */
    private final class IndexWait {
        private final Broker broker;
        private final String topic;
        private final long since;
        private final long logGeneration;
        private long end = -1; // behind the last of these sends; -1: not known yet
        private long indexedTo = -1;
        private long movedAtNanos;

        IndexWait(Broker broker, String topic, long since) {
            this.broker = broker;
            this.topic = topic;
            this.since = since;
            this.logGeneration = broker.logGeneration();
            this.movedAtNanos = since;
        }

        CompletionStage<BrokerProgress> poll() {
            return confirmedEnds
                    .ask(broker)
                    .thenCompose(confirmed ->
                            refresh.apply(broker, topic).handle((done, fault) -> onPolled(confirmed, fault)))
                    .thenCompose(next -> next);
        }

        private CompletionStage<BrokerProgress> onPolled(long confirmed, @Nullable Throwable fault) {
            BrokerProgress now = broker.progress();
            // Callers share requests, so this answer may be older than the sends that we wait for.
            // (DuplicateCheckTest#reportsNoProgressWhileEarlierSendsWaitAtTheBroker)
            if (now == null || now.askedAtNanos() - since < 0) {
                return pollAgain(" does not report its progress", fault);
            }
            // While an earlier send waits in the broker's queue of requests, the end of the log is still before that
            // message. Afterwards the end is fixed, or the messages of other clients would prolong the wait for ever.
            // (BrokerFailuresTest#aSearchWaitsForASendThatIsStuckInTheBroker)
            if (end < 0 && now.hasStartedSendsBefore(since)) {
                end = now.end();
            }
            long indexed = ConfirmedEnds.indexedTo(now, confirmed);
            if (end >= 0 && indexed >= end) {
                return CompletableFuture.completedStage(now);
            }
            // The patience begins again while the index moves, however far it is behind.
            if (end >= 0 && indexed > indexedTo) {
                indexedTo = indexed;
                movedAtNanos = calls.host().nanos();
            }
            return pollAgain(" is busy: it has not indexed all stored messages", fault);
        }

        private CompletionStage<BrokerProgress> pollAgain(String problem, @Nullable Throwable fault) {
            if (!broker.answers()
                    || broker.logGeneration() != logGeneration
                    || calls.host().nanos() - movedAtNanos > patience.toNanos()) {
                throw new GatewayException(Category.RETRY, broker + problem, fault);
            }
            return afterPause(since, this::poll);
        }
    }

    /** The pause is as long as the wait so far, so that a busy broker gets fewer requests. */
    private <T> CompletionStage<T> afterPause(long since, Supplier<CompletionStage<T>> request) {
        long waitedMillis = (calls.host().nanos() - since) / 1_000_000;
        CompletableFuture<Supplier<CompletionStage<T>>> pause = new CompletableFuture<>();
        scheduler.after(
                Math.max(FIRST_PAUSE_MILLIS, Math.min(waitedMillis, LONGEST_PAUSE_MILLIS)),
                () -> pause.complete(request));
        return pause.thenCompose(Supplier::get);
    }

    private CompletionStage<KeyIndexState> indexOf(Broker broker, BrokerProgress progress) {
        KeyIndexState known = indexes.get(broker);
        long epoch = broker.epoch();
        if (known != null && known.bootMillis() == progress.bootMillis() && known.epoch() == epoch) {
            return CompletableFuture.completedStage(known);
        }
        // A server has a log of one epoch, cuts it as the slave of another master, and is elected in a third epoch. Its
        // index then skips new messages up to the former end of its log. Before epoch 3 there is no such gap.
        // (BrokerFailuresTest#aSearchFindsAMessageThatTheIndexOfAFormerMasterHasSkipped)
        CompletionStage<List<Long>> cuts =
                epoch > 2 ? calls.admin().epochStarts(broker) : CompletableFuture.completedStage(List.of());
        return calls.keys()
                .settings(broker)
                .thenCombine(
                        cuts,
                        (settings, starts) -> new KeyIndexState(
                                progress.bootMillis(),
                                epoch,
                                settings.indexesKeys() && progress.bootMillis() > 0,
                                settings.recoveredFileBytes(),
                                starts))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        // If we noted "no index" for a broker that is only busy, each search would scan a queue.
                        // (DuplicateCheckTest#doesNotTakeABusyBrokerForOneWithoutAnIndex)
                        throw GatewayException.of(fault);
                    }
                    LOG.warn("broker={} does not tell whether it indexes keys: {}", broker, fault.toString());
                    return new KeyIndexState(progress.bootMillis(), epoch, false, 0, List.of());
                })
                .thenApply(index -> {
                    if (!index.kept()) {
                        LOG.warn(
                                "broker={} keeps no index of keys in files (expected: messageIndexEnable=true, and index"
                                        + " files that are written and read): a search for a duplicate may read a whole queue",
                                broker);
                    }
                    indexes.put(broker, index);
                    return index;
                });
    }

    /** Scans what the index lacks: everything, or the messages around the master's start and election. */
    private CompletionStage<Optional<Long>> scan(QueueAddress queue, Sought sought, KeyIndexState index) {
        String key = sought.key();
        IndexCoverage coverage = new IndexCoverage(
                calls::pullFromMaster,
                (in, other) -> calls.keys().find(in.broker(), in.topic(), other),
                index.kept() ? index.logFileBytes() : 0,
                index.cuts());
        if (!index.kept()) {
            return calls.maxOffset(queue)
                    .thenCompose(end -> unindexed.findWithoutIndex(queue, key, sought.since(), coverage, end));
        }
        return unindexed
                .find(queue, key, index.bootMillis(), coverage, () -> offsetAtStart(queue, index.bootMillis()))
                .thenCompose(found -> found.isPresent() || index.cuts().isEmpty()
                        ? CompletableFuture.completedStage(found)
                        : unindexed.findAfterCut(
                                queue, key, index.epoch(), coverage.ofCutsOnly(), () -> calls.maxOffset(queue)));
    }

    private CompletionStage<Long> offsetAtStart(QueueAddress queue, long bootMillis) {
        return calls.maxOffset(queue)
                .thenCompose(end -> end == 0
                        ? CompletableFuture.completedStage(end)
                        : calls.offsetByTime(queue, bootMillis)
                                .thenApply(boot -> Math.min(end, boot + 1))); // some versions return the offset before
    }
}
