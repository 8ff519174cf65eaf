// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the first message of each light queue at one broker with files, until the queue has a message. A broker
 * that cannot open the file has answered the send already, and drops the entry after 30 s. The broker indexes in order,
 * so only the last queue of the oldest message is asked for while it is missing, and then the others together. The
 * scheduler's thread owns the state, and senders read the known queues. The memory for sends limits the waiting.
 */
final class NewLightQueues {

    private static final Logger LOG = LoggerFactory.getLogger(NewLightQueues.class);
    private static final Backoff PAUSES = new Backoff(1, 250);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The topic's own queue gets a message first, so it does not show a stall at the last one. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MOST_ASKED = 64;

    /** Above this number, all queues are asked for again. */
    private static final int MOST_KNOWN = 200_000;

    private record Waiting(
            String queue,
            long hash,
            long position,
            long generation,
            long sinceNanos,
            CompletableFuture<Boolean> exists) {}

    private final Broker broker;
    private final Function<QueueAddress, CompletionStage<Long>> ends;
    private final Runnable onNewQueue;
    private final Scheduler scheduler;
    private final Executor owner;
    private final Set<Long> known = ConcurrentHashMap.newKeySet(); // hashes of names
    private final Deque<Waiting> waiting = new ArrayDeque<>(); // includes those that are asked for
    private int misses;

    /** @param ends asks for the end of a queue without creating it */
    NewLightQueues(
            Broker broker,
            Function<QueueAddress, CompletionStage<Long>> ends,
            Runnable onNewQueue,
            Scheduler scheduler) {
        this.broker = broker;
        this.ends = ends;
        this.onNewQueue = onNewQueue;
        this.scheduler = scheduler;
        this.owner = task -> scheduler.after(0, task);
    }

    /**
     * Completes with false if one of the queues of a stored message is still missing when the index stalls or the broker fails, or after ten
     * seconds. Never fails.
     *
     * @param queues names with commas between them
     */
    CompletionStage<Boolean> await(String queues, long position) {
        CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
        Deque<Waiting> lastFirst = new ArrayDeque<>(0);
        int from = 0;
        while (from < queues.length()) {
            int comma = queues.indexOf(',', from);
            int to = comma < 0 ? queues.length() : comma;
            long hash = DistinctNames.hash(queues, from, to);
            if (!known.contains(hash)) {
                Waiting queue = new Waiting(
                        queues.substring(from, to),
                        hash,
                        position,
                        broker.logGeneration(),
                        broker.host().nanos(),
                        new CompletableFuture<>());

                all = all.thenCombine(queue.exists(), (others, exists) -> others && exists && !isOfFormerLog(queue));
                lastFirst.addFirst(queue);
            }
            from = to + 1;
        }
        if (!lastFirst.isEmpty()) {
            scheduler.after(PAUSES.firstMillis(), () -> add(lastFirst));
        }
        return all;
    }

    /** The queue of a later log does not show this message, and may never appear. */
    private boolean isOfFormerLog(Waiting queue) {
        return queue.generation() != broker.logGeneration();
    }

    private void add(Collection<Waiting> queues) {
        waiting.addAll(queues);
        if (waiting.size() == queues.size()) {
            askOldest(1);
        }
    }

    private void askOldest(int count) {
        List<Waiting> asked = waiting.stream().limit(count).toList();
        Set<Waiting> found = new HashSet<>();
        CompletionStage<Void> _ = Stages.all(asked.stream()
                        .map(each -> isPresent(each).thenApply(isThere -> isThere && found.add(each)))
                        .toList())
                .thenRun(() -> onAnswers(asked, found));
    }

    /** If the broker refuses to tell, its word that it has stored the message counts. */
    private CompletionStage<Boolean> isPresent(Waiting queue) {
        if (known.contains(queue.hash())) {
            return CompletableFuture.completedStage(true);
        }
        return ends.apply(new QueueAddress(broker, queue.queue(), 0))
                .handleAsync(
                        (end, fault) -> {
                            if (fault != null) {
                                LOG.debug(
                                        "broker={} does not tell whether it has queue={}: {}",
                                        broker,
                                        queue.queue(),
                                        fault.toString());
                                return GatewayException.of(fault).isRemoteRefusal();
                            }
                            if (end > 0) {
                                if (known.size() >= MOST_KNOWN) {
                                    known.clear();
                                }
                                known.add(queue.hash());
                                onNewQueue.run();
                            }
                            return end > 0;
                        },
                        owner);
    }

    private void onAnswers(List<Waiting> asked, Set<Waiting> found) {
        long now = broker.host().nanos();
        boolean hasAll = found.size() == asked.size();
        List<Waiting> givenUp = new ArrayList<>(0);

        found.forEach(waiting::removeFirstOccurrence);
        if (broker.index.isStalled() || !broker.answers()) {
            givenUp.addAll(waiting);
            waiting.clear();
        }
        while (!hasAll
                && !waiting.isEmpty()
                && (isOfFormerLog(waiting.getFirst())
                        || now - waiting.getFirst().sinceNanos() > PATIENCE_NANOS)) {
            givenUp.add(waiting.removeFirst());
        }
        boolean goesOn = !waiting.isEmpty();
        int askedTogether = hasAll ? nextCountAfter(asked) : Math.max(1, found.size());
        misses = found.isEmpty() && goesOn ? misses + 1 : 0;
        long pauseMillis = hasAll ? 0 : PAUSES.pauseMillis(misses);
        if (goesOn && !hasAll) {
            doubt(waiting.getFirst(), waiting.getLast(), now);
        }
        if (goesOn) {
            scheduler.after(pauseMillis, () -> askOldest(askedTogether));
        }
        asked.stream().filter(found::contains).forEach(each -> each.exists().complete(true));
        givenUp.forEach(each -> each.exists().complete(false));
    }

    /** If the last queue of a message exists, the broker has handled its other queues, too. */
    private int nextCountAfter(List<Waiting> found) {
        long position = found.get(found.size() - 1).position();
        long passed = waiting.stream()
                .limit(MOST_ASKED)
                .takeWhile(each -> each.position() == position)
                .count();
        return (int) Math.max(passed, Math.min(2 * found.size(), MOST_ASKED));
    }

    /** The missing queue shows the end of a stall sooner than the progress, which is asked for rarely. */
    private void doubt(Waiting missing, Waiting newest, long nowNanos) {
        if (nowNanos - missing.sinceNanos() > DOUBT_NANOS && newest.position() >= 0) {
            broker.index.stored(new Target(newest.position(), missing.queue(), 0, 0, newest.sinceNanos()));
        }
    }
}
