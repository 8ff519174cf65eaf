// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics for first levels within the limits of {@link TopicClaims}, a few at a time: a broker writes all its
 * topics to disk for each new one. Holds at most one entry for each waiting message. Thread-safe; one round runs at a time.
 */
final class CreationQueue {

    private static final Logger LOG = LoggerFactory.getLogger(CreationQueue.class);

    static final int AT_ONCE = 4;

    private static final long METADATA_TIMEOUT_MILLIS = 2_000;

    enum Outcome {
        CREATED,
        OVER_LIMIT,
        /** Too many other topics are being created. */
        POSTPONED
    }

    private record Request(long sinceNanos, CompletableFuture<Outcome> outcome) {}

    private final Host host;
    private final Bookmarks bookmarks;
    private final TopicRules rules;
    private final Predicate<String> exists;
    private final Function<String, CompletionStage<Boolean>> isDeleted;
    private final Function<String, CompletionStage<?>> create;
    private final LongSupplier nanos;
    private final Map<String, Request> waiting = new ConcurrentHashMap<>();
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean newRoom = new AtomicBoolean();
    private volatile TopicClaims claims;

    /** @param isDeleted asks the brokers, since {@code exists} does not know the newest topics of other gateways */
    CreationQueue(
            Bookmarks bookmarks,
            TopicRules rules,
            Predicate<String> exists,
            Function<String, CompletionStage<Boolean>> isDeleted,
            Function<String, CompletionStage<?>> create,
            LongSupplier nanos,
            Host host) {
        this.host = host;
        this.bookmarks = bookmarks;
        this.rules = rules;
        this.exists = exists;
        this.isDeleted = isDeleted;
        this.create = create;
        this.nanos = nanos;
        this.claims = new TopicClaims(Map.of(), rules.maxNumbered(), exists);
    }

    /** Whether the topic is known to be over a limit. */
    boolean refuses(String topic) {
        return claims.refuses(topic);
    }

    /** Fails if the creation fails. */
    CompletionStage<Outcome> request(String topic) {
        if (refuses(topic)) {
            return CompletableFuture.completedStage(Outcome.OVER_LIMIT);
        }
        Request request =
                waiting.computeIfAbsent(topic, first -> new Request(nanos.getAsLong(), new CompletableFuture<>()));
        runRound();
        return request.outcome();
    }

    /** Counts the topics again, since an administrator may have deleted some. */
    void refresh() {
        if (running.compareAndSet(false, true)) {
            endRoundAfter(load().thenCompose(this::releaseDeleted));
        }
    }

    /** Whether any gateway has released names since the last call. */
    boolean takeNewRoom() {
        return newRoom.getAndSet(false);
    }

    private CompletionStage<Void> releaseDeleted(TopicClaims loaded) {
        update(loaded);
        List<String> deleted = new ArrayList<>();
        CompletionStage<?> asked = CompletableFuture.completedStage(null);
        for (String topic : loaded.created()) {
            asked = asked.thenCompose(done -> isDeleted.apply(topic)).thenApply(isGone -> isGone && deleted.add(topic));
        }
        return asked.thenCompose(done -> deleted.isEmpty()
                ? CompletableFuture.completedStage(null)
                : inTime(bookmarks.saveIf(loaded.revision(), loaded.release(deleted)))
                        .thenCompose(saved -> load())
                        .thenAccept(this::update));
    }

    private void update(TopicClaims latest) {
        boolean hasReleased = !latest.hasAllOf(claims);
        claims = latest;
        if (hasReleased) {
            newRoom.set(true);
        }
    }

    private void runRound() {
        if (!waiting.isEmpty() && running.compareAndSet(false, true)) {
            endRoundAfter(claim().thenCompose(this::createAll));
        }
    }

    private void endRoundAfter(CompletionStage<?> round) {
        round.whenComplete((done, fault) -> {
            if (fault != null) {
                LOG.debug("the claims of topics are not known: {}", fault.toString());
            }
            running.set(false);
            runRound();
        });
    }

    /** Clients continue without metadata. Meanwhile each gateway keeps the limits by itself. */
    private CompletionStage<List<String>> claim() {
        return load().thenCompose(loaded -> {
                    TopicClaims.Decision decision = loaded.decide(waiting.keySet(), AT_ONCE);
                    CompletionStage<Boolean> saved = decision.changes().isEmpty()
                            ? CompletableFuture.completedStage(true)
                            : inTime(bookmarks.saveIf(loaded.revision(), decision.changes()));
                    return saved.thenApply(isFirst -> isFirst ? apply(loaded, decision) : List.<String>of());
                })
                .exceptionally(fault -> {
                    LOG.debug("topics cannot be claimed in the metadata: {}", fault.toString());
                    return apply(claims, claims.decide(waiting.keySet(), AT_ONCE));
                });
    }

    private List<String> apply(TopicClaims before, TopicClaims.Decision decision) {
        update(before.after(decision));
        return decision.granted();
    }

    private CompletionStage<TopicClaims> load() {
        return inTime(bookmarks.load(TopicClaims.PREFIX))
                .thenApply(stored -> new TopicClaims(stored, rules.maxNumbered(), exists));
    }

    private <T> CompletionStage<T> inTime(CompletionStage<T> call) {
        return host.within(Duration.ofMillis(METADATA_TIMEOUT_MILLIS), call);
    }

    private CompletionStage<Void> createAll(List<String> granted) {
        List<CompletionStage<Boolean>> creations = new ArrayList<>();
        long now = nanos.getAsLong();
        new LinkedHashMap<>(waiting).forEach((topic, request) -> {
            CompletableFuture<Outcome> outcome = request.outcome();
            if (granted.contains(topic)) {
                waiting.remove(topic);
                creations.add(create.apply(topic)
                        .handle((done, fault) -> fault == null
                                ? outcome.complete(Outcome.CREATED)
                                : outcome.completeExceptionally(fault)));
            } else if (refuses(topic)) {
                waiting.remove(topic);
                outcome.complete(Outcome.OVER_LIMIT);
            } else if (now - request.sinceNanos() > rules.patience().toNanos()) {
                waiting.remove(topic);
                outcome.complete(Outcome.POSTPONED);
            }
        });
        return Stages.all(creations);
    }
}
