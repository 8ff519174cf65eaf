// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedReference;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;

/** Keeps the messages that wait for the clients of a gateway, each payload once, and reads them again. Thread-safe. */
public final class MessageCache {
    /** To evict a smaller payload would free hardly more than its entry costs. */
    private static final int MIN_EVICTED = 512;

    final RereadQueue waiting = new RereadQueue();
    private final MemoryBudget budget;
    private final LightQueues queues;
    private final Replays replays;
    private final RetainedStore retained;
    private final Meters.Counter rereads;

    /** The large payloads that have holders, by their fingerprints. */
    private final Map<Long, CachedPayload> shared = new ConcurrentHashMap<>();

    /** By identity: thousands of clients bring the same payload, and each checksum would delay the event loop. */
    private final Cache<Payload, Long> fingerprints =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    public MessageCache(
            MemoryBudget budget, LightQueues queues, Replays replays, RetainedStore retained, Meters meters) {
        this.budget = budget;
        this.queues = queues;
        this.replays = replays;
        this.retained = retained;
        this.rereads = meters.counter("mqtt_memory_rereads");
        meters.gauge("mqtt_memory_waiting", waiting::size);
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** The caller must release the result. */
    public CachedMessage keep(Message message, Delivery.Source source) {
        return keep(message, source, Use.SESSIONS);
    }

    public CachedMessage keep(Message message, Delivery.Source source, Use use) {
        Payload payload = message.payload();
        boolean stays =
                payload.size() < MIN_EVICTED || (source instanceof Delivery.Held held && !RetainedReference.is(held));
        return new CachedMessage(message, source, stays ? null : cache(payload), this, use);
    }

    /** Like {@link #keep}, for a message of the retained store. */
    public CachedMessage keepRetained(Message message) {
        return keep(
                message,
                message.payload().size() < MIN_EVICTED
                        ? new Delivery.Held(message)
                        : RetainedReference.to(message, fingerprint(message.payload())));
    }

    /**
     * What a session keeps of a {@linkplain #keepRetained retained message} until it is acknowledged.
     *
     * @param hasMaxAge whether the store will delete the message, which a copy would outlast
     */
    public Delivery.Held inFlight(CachedMessage cached, Message whole, boolean hasMaxAge) {
        if (!hasMaxAge && cached.payloadSize() <= MemoryBudget.MIN_ALLOWANCE) {
            return new Delivery.Held(whole);
        }
        Delivery.Held source = (Delivery.Held) cached.source;
        return RetainedReference.is(source) ? source : RetainedReference.to(whole, fingerprint(whole.payload()));
    }

    private long fingerprint(Payload payload) {
        return payload.size() < RereadQueue.MIN_BYTES
                ? RetainedReference.fingerprint(payload)
                : fingerprints.get(payload, RetainedReference::fingerprint);
    }

    private CachedPayload cache(Payload payload) {
        if (payload.size() < MemoryBudget.MIN_ALLOWANCE) {
            return new CachedPayload(payload, budget, _ -> {});
        }
        long key = fingerprint(payload);
        CachedPayload known = shared.get(key);
        if (known != null && known.share(payload)) {
            return known;
        }
        CachedPayload added = new CachedPayload(payload, budget, unused -> shared.remove(key, unused));
        shared.put(key, added);
        return added;
    }

    /** Reads a message from its store. Empty if the broker has deleted it, or its topic retains another one. */
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Source source) {
        if (source instanceof Delivery.Queued queued) {
            return ReplayFilter.isSourceOf(queued) ? replays.read(queued) : queues.read(queued);
        }
        Delivery.Held held = (Delivery.Held) source;
        return (RetainedReference.is(held)
                        ? readRetained(held)
                        : CompletableFuture.completedStage(Optional.of(held.message())))
                .thenApply(found -> found.map(message -> new StoredMessage(message, 0, 0, 0)));
    }

    private CompletionStage<Optional<Message>> readRetained(Delivery.Held reference) {
        return retained.find(new TopicFilter(reference.message().topic().value()), null, 1)
                .thenApply(page -> page.messages().stream()
                        .filter(each -> RetainedReference.refersTo(reference, fingerprint(each.payload())))
                        .findFirst());
    }

    CompletionStage<Optional<Message>> reread(
            Delivery.Source source, int bytes, EventExecutor loop, BooleanSupplier isWanted) {
        rereads.increment();
        return waiting.awaitReread(bytes, loop, isWanted)
                .thenCompose(allowed -> read(source))
                .thenApply(found -> found.map(StoredMessage::message));
    }
}
