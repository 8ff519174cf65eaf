// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.send.BroughtWriter.Copy;

/**
 * Copies the diverted messages of one topic, from the stored offsets to the ends that the queues of the default topic have at
 * its start. It merges these queues by time. Used once, and ends with its first failure. Owned by the scheduler's thread.
 */
final class CopyPass {

    /** Limits of the load on brokers that serve other applications too. */
    private static final int COPIES_PER_SECOND = 1_000;

    private static final int EXAMINED_PER_SECOND = 20_000;
    private static final int BYTES_PER_SECOND = 8 << 20;

    /** A step stores its offsets once, and takes this share of the limits. */
    private static final int STEPS_PER_SECOND = 5;

    /** After a failure, the next pass searches for the copies of so many steps. */
    private static final int STEPS_UNTIL_SAFE = 25;

    private static final int PER_PULL = 32;

    private final BringContext context;
    private final Cluster cluster;
    private final String topic;
    private final String prefix;
    private final BooleanSupplier permit;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Map<String, Long> generations; // at the start, by broker
    private List<DivertedQueue> queues = List.of();
    private List<Copy> step = new ArrayList<>();
    private long examined; // in this step
    private long bytes; // in this step
    private long copied;
    private int steps;
    private CompletionStage<Void> writing = CompletableFuture.completedStage(null);

    /** @param permit whether this gateway still has the duty, and the topic is still to be brought */
    CopyPass(BringContext context, String topic, BooleanSupplier permit) {
        this.context = context;
        this.cluster = context.cluster();
        this.topic = topic;
        this.prefix = "bring/" + topic + "/";
        this.permit = permit;
        this.generations = presentGenerations();
    }

    CompletionStage<Void> run() {
        goOnAfter(Stages.invoke(() -> context.topics().resolve(topic))
                .thenCompose(found -> sources())
                .thenCompose(sources -> awaitIndexes(sources).thenCompose(indexed -> open(sources))));
        return ended;
    }

    long copied() {
        return copied;
    }

    /** Completes when the sends that have begun are over. */
    CompletionStage<Void> whenIdle() {
        return writing.handle((done, fault) -> null); // run() reports the failure
    }

    private CompletionStage<List<QueueAddress>> sources() {
        if (context.topics().isMissing(topic) || context.topics().isCompacted(topic)) {
            throw new GatewayException(Category.REFUSED, "it is missing in RocketMQ, or is a compaction topic");
        }
        String source = context.parents().defaultBeside(topic);
        return cluster.routes().queues(source).thenCompose(route -> {
            List<QueueAddress> readable = route.map(TopicQueues::readable).orElse(List.of());
            return Stages.all(cluster.expected().stream()
                            .filter(broker -> readable.stream()
                                    .noneMatch(queue -> queue.broker().equals(broker)))
                            .map(broker -> requireNo(source, broker))
                            .toList())
                    .thenApply(complete -> readable);
        });
    }

    /** The name server drops the queues of a broker that is away. Its messages would be left out. */
    private CompletionStage<Void> requireNo(String source, Broker broker) {
        return cluster.calls().admin().hasTopic(broker, source).thenAccept(has -> {
            if (has) {
                throw new GatewayException(Category.RETRY, source + " cannot be read at " + broker);
            }
        });
    }

    /**
     * The end of a queue lacks the messages that its broker has yet to index, and this may be the last pass. See
     * {@code OpeningStoriesTest#bringsTheMessagesThatABrokerIndexesLate}.
     */
    private CompletionStage<Void> awaitIndexes(List<QueueAddress> sources) {
        return Stages.all(sources.stream()
                .map(QueueAddress::broker)
                .distinct()
                .map(cluster.calls().markers()::indexedEnd)
                .toList());
    }

    private CompletionStage<Void> open(List<QueueAddress> sources) {
        return context.bookmarks()
                .load(prefix)
                .thenCompose(stored -> Stages.results(sources.stream()
                        .map(queue -> cluster.calls()
                                .endAtMaster(queue)
                                .thenApply(end -> new DivertedQueue(queue, end, prefix, stored)))
                        .toList()))
                .thenAcceptAsync(opened -> queues = opened, context.owner());
    }

    private void goOnAfter(CompletionStage<?> work) {
        CompletionStage<?> _ = work.thenRunAsync(this::goOn, context.owner()).exceptionally(fault -> {
            ended.completeExceptionally(fault);
            return null;
        });
    }

    private void goOn() {
        requirePermit();
        while (load() < 1.0 / STEPS_PER_SECOND) {
            List<DivertedQueue> empty =
                    queues.stream().filter(DivertedQueue::needsPull).toList();
            if (!empty.isEmpty()) {
                goOnAfter(Stages.all(empty.stream().map(this::pull).toList()));
                return;
            }
            DivertedQueue oldest = queues.stream()
                    .filter(DivertedQueue::hasMessage)
                    .min(DivertedQueue.OLDEST_FIRST)
                    .orElse(null);
            if (oldest == null) {
                CompletionStage<Void> _ = copyStep()
                        .thenComposeAsync(done -> saveWhenSafe(), context.owner())
                        .whenComplete((done, fault) -> Stages.complete(ended, fault));
                return;
            }
            step.add(oldest.remove());
        }
        boolean isTimeToSave = ++steps % STEPS_UNTIL_SAFE == 0;
        goOnAfter(isTimeToSave ? copyStep().thenComposeAsync(done -> saveWhenSafe(), context.owner()) : copyStep());
    }

    /** The seconds that the limits demand for this step. */
    private double load() {
        return Math.max(
                (double) step.size() / COPIES_PER_SECOND,
                Math.max((double) examined / EXAMINED_PER_SECOND, (double) bytes / BYTES_PER_SECOND));
    }

    private CompletionStage<Void> pull(DivertedQueue queue) {
        return cluster.calls()
                .pullFromMaster(queue.address, PullFilter.ALL, queue.nextOffset(), PER_PULL)
                .thenAcceptAsync(
                        pulled -> {
                            examined += pulled.messages().size();
                            pulled.messages().forEach(each -> bytes += each.getStoreSize());
                            queue.take(
                                    pulled,
                                    name -> context.parents().toStore(name).equals(topic));
                        },
                        context.owner());
    }

    private CompletionStage<Void> copyStep() {
        List<Copy> copies = step;
        CompletableFuture<Void> pause = new CompletableFuture<>();
        long pauseMillis = (long) Math.ceil(load() * 1_000);
        step = new ArrayList<>();
        examined = 0;
        bytes = 0;
        return saveOffsets()
                .thenComposeAsync(
                        saved -> {
                            requirePermit();
                            context.scheduler().after(pauseMillis, () -> pause.complete(null));
                            writing = context.writer().write(topic, copies, permit);
                            return writing;
                        },
                        context.owner())
                .thenComposeAsync(
                        written -> {
                            queues.forEach(DivertedQueue::onCopied);
                            copied += copies.size();
                            context.copies().add(copies.size());
                            return pause;
                        },
                        context.owner());
    }

    /**
     * A broker confirms a copy before its disk and its slaves have it, and copies have no spares. So a message counts as done
     * only when its copy is safe. See {@code OpeningStoriesTest#copiesThatAFailoverLosesAreMadeAgain}.
     */
    private CompletionStage<Void> saveWhenSafe() {
        if (queues.stream().noneMatch(DivertedQueue::hasUnsafeProgress)) {
            return saveOffsets();
        }
        return Stages.all(cluster.expected().stream()
                        .filter(Broker::mayLoseConfirmed)
                        .map(cluster.safeEnds()::requireSafe)
                        .toList())
                .thenComposeAsync(
                        safe -> {
                            if (!presentGenerations().equals(generations)) {
                                throw new GatewayException(Category.RETRY, "a broker may have lost the last copies");
                            }
                            queues.forEach(DivertedQueue::onSafe);
                            return saveOffsets();
                        },
                        context.owner());
    }

    private Map<String, Long> presentGenerations() {
        return cluster.expected().stream().collect(Collectors.toMap(Broker::name, Broker::logGeneration));
    }

    /** The metadata refuses this when another gateway has the duty. */
    private CompletionStage<Void> saveOffsets() {
        Map<String, Long> changes = new TreeMap<>();
        queues.forEach(queue -> changes.putAll(queue.takeChanges()));
        return changes.isEmpty()
                ? CompletableFuture.completedStage(null)
                : context.bookmarks().save(Bringer.DUTY, changes);
    }

    private void requirePermit() {
        if (!permit.getAsBoolean()) {
            throw new GatewayException(Category.UNWANTED, "this gateway may have lost the duty");
        }
    }
}
