// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.Death;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a named queue has given up, until they are stored as dead letters: at its dead-letter exchange, or
 * else among its own. They stay in flight as released meanwhile, so that no holder delivers them. Event loop only; ends with
 * the session.
 */
final class DyingMessages {
    private final GroupSession session;
    private final InflightNotes notes;
    private final DeadLetterPublisher publisher;

    /** By packet id. */
    private final Map<Integer, Dying> all = new HashMap<>(0);

    private record Dying(Delivery.Queued source, Death death, CompletableFuture<Void> stored) {}

    DyingMessages(GroupSession session, InflightNotes notes) {
        this.session = session;
        this.notes = notes;
        this.publisher = new DeadLetterPublisher(session.name, session.loop, session.writer(), this::published);
    }

    void add(GroupMessage message, Death death, QueuePolicy.@Nullable Target target) {
        session.delivery().release(message.packetId());
        notes.died(message, death);
        Dying dying = put(message.packetId(), message.source(), death);
        if (target == null) {
            bury(message.packetId(), dying, DeadLetters.reasonOf(death));
        } else {
            publisher.add(message, death, target);
        }
    }

    /** For a message that the last holder has given up. */
    void resume(Delivery released, QueuePolicy.@Nullable Target target) {
        Delivery.Queued source = (Delivery.Queued) released.source();
        Dying dying = put(released.packetId(), source, notes.deathOf(released.packetId(), source));
        if (target == null) {
            bury(released.packetId(), dying, DeadLetters.reasonOf(dying.death));
        } else {
            publisher.resume(released.packetId(), source, dying.death, target);
        }
    }

    private Dying put(int packetId, Delivery.Queued source, Death death) {
        Dying dying = new Dying(source, death, new CompletableFuture<>());
        all.put(packetId, dying);

        return dying;
    }

    private void published(int packetId, @Nullable String refusal) {
        Dying dying = all.get(packetId);
        if (dying != null && refusal == null) {
            session.loop.delivery().meters().deadLettersPublished.increment();
            end(packetId);
        } else if (dying != null) {
            bury(
                    packetId,
                    dying,
                    DeadLetters.reasonOf(dying.death) + "; not published to its dead-letter exchange: " + refusal);
        }
    }

    private void bury(int packetId, Dying dying, String reason) {
        new DeadLetters(session.name, session.loop)
                .store(
                        () -> session.loop
                                .delivery()
                                .cache()
                                .read(dying.source)
                                .thenApply(found -> found.map(StoredMessage::message)),
                        reason,
                        () -> session.isOpen() && dying.equals(all.get(packetId)),
                        () -> end(packetId));
    }

    private void end(int packetId) {
        Dying ended = Objects.requireNonNull(all.remove(packetId));
        notes.remove(packetId);
        session.delivery().pubComp(packetId);
        ended.stored.complete(null);
    }

    int size() {
        return all.size();
    }

    /** Completes when the present messages are stored, unless the session ends before. */
    CompletionStage<Void> stored() {
        return Stages.all(all.values().stream().map(Dying::stored).toList());
    }

    /** The queue is deleted. */
    void clear() {
        all.clear();
    }

    void close() {
        publisher.close();
    }
}
