// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.session.PublishPermit.StoreAttempt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores published messages and wills. A message with the RETAIN flag first becomes the retained message of its topic
 * [MQTT-3.3.1-5]: it replaces the previous one [MQTT-3.3.1-7] or, if its payload is empty, removes it [MQTT-3.3.1-10]
 * [MQTT-3.3.1-11].
 *
 * <p>It is retained before it is stored, so that a new subscriber cannot miss it: the subscriber fixes its start point
 * first and then reads the retained messages. If storing fails, later subscribers see the message and present ones do
 * not, until its publisher sends it again.
 *
 * <p>Messages of one client keep their order: they wait while an earlier one is being retained. The
 * {@link MessageStore} keeps the order of the others. Safe for any thread, but the calls for one client must come from
 * one thread at a time.
 */
final class PublishStore {

    private static final Logger LOG = LoggerFactory.getLogger(PublishStore.class);

    /** For plug-ins of an earlier build, whose {@link RetainedStore} returns no revisions. */
    private static final long LOWEST_REVISION = 1;

    private final MessageStore store;
    private final RetainedStore retained;
    private final PauseDetector pauses;
    private final Counter retainFailed;
    private final Counter willSuperseded;
    private final Counter falseFigures;
    private final boolean hasStatistics;
    /** The last message of each client that waits for a retained message. */
    final Map<OrderKey, CompletableFuture<?>> waiting = new ConcurrentHashMap<>();

    record OrderKey(@Nullable ClientId publisher, @Nullable TopicName topic) {
        static OrderKey of(Message message) {
            return new OrderKey(message.publisher(), message.publisher() == null ? message.topic() : null);
        }
    }

    /** @param hasStatistics whether gateways publish figures of the cluster */
    PublishStore(
            MessageStore store, RetainedStore retained, PauseDetector pauses, Meters meters, boolean hasStatistics) {
        this.store = store;
        this.retained = retained;
        this.pauses = pauses;
        this.retainFailed = meters.discard("retain_failed");
        this.hasStatistics = hasStatistics;
        this.falseFigures = meters.discard("false_figures");
        this.willSuperseded = meters.discard("will_superseded");
    }

    /**
     * Stores a message. One of QoS 1 or 2 that cannot be retained is not stored, so that the client sends it again. One
     * of QoS 0 is stored, and counted.
     *
     * <p>A will must not replace a later message of its client: then it is dropped, and counted. If another node is
     * responsible for the will, it is stored, but not retained here.
     *
     * @param once the attempt to store a message of QoS 2 or a will exactly once; null for other messages
     */
    CompletionStage<Void> store(Message message, Origin origin, @Nullable StoreAttempt once) {
        return store(message, origin, once, null);
    }

    /** @param history of the connection that published a message of QoS 0 or 1; null for other messages */
    CompletionStage<Void> store(
            Message message, Origin origin, @Nullable StoreAttempt once, @Nullable PublishHistory history) {
        CompletionStage<Void> stored;
        if (hasFalseFigures(message)) {
            // not refused: MQTT 3.1.1 would have to close the connection, also of a bridge that sends its own figures
            falseFigures.increment();
            stored = CompletableFuture.completedStage(null);
        } else if (!isRetained(message)) {
            stored = waiting.isEmpty() || !waiting.containsKey(OrderKey.of(message)) // the usual case
                    ? append(message, origin, once, history)
                    : appendInOrder(message, CompletableFuture.completedStage(message), origin, once, history);
        } else if (once != null && once.mayBeStored && origin instanceof Origin.Published) {
            stored = retainUnlessStored(message, origin, once);
        } else {
            stored = retainAndAppend(message, origin, once, history);
        }
        return once == null ? stored : stored.whenComplete((done, fault) -> once.finished());
    }

    /**
     * Retains a message of QoS 0 or 1 before its turn to be stored. The earlier messages of its publisher must have begun
     * to be retained.
     *
     * @return the argument for {@link #storeRetained}; null if this message is never retained
     */
    @Nullable
    CompletionStage<Message> retainAhead(Message message, Origin origin) {
        return hasFalseFigures(message) || !isRetained(message) ? null : retain(message, origin);
    }

    /** Stores a message for which {@link #retainAhead} was called. */
    CompletionStage<Void> storeRetained(
            Message message, CompletionStage<Message> kept, Origin origin, PublishHistory history) {
        return appendInOrder(message, kept, origin, null, history);
    }

    private boolean hasFalseFigures(Message message) {
        return hasStatistics && SystemTopics.hasFigures(message.topic().value());
    }

    private static boolean isRetained(Message message) {
        return message.retain() && !message.topic().isReply(); // an answer has one receiver, who is waiting
    }

    /**
     * A repeated message of QoS 2 that is stored was retained before, and must not replace a later one. Without a permit
     * the store only searches. It then withdraws the client's other messages too, so none may be on its way.
     */
    private CompletionStage<Void> retainUnlessStored(Message message, Origin origin, StoreAttempt once) {
        return PortCall.invoke(() -> store.appendOnce(message, once.key, true, () -> false))
                .exceptionallyCompose(fault -> GatewayException.of(fault).category() == Category.UNWANTED
                        ? retainAndAppend(message, origin, once, null)
                        : CompletableFuture.failedStage(fault));
    }

    private CompletionStage<Void> retainAndAppend(
            Message message, Origin origin, @Nullable StoreAttempt once, @Nullable PublishHistory history) {
        if (once == null || once.getAsBoolean()) {
            return appendInOrder(message, retain(message, origin), origin, once, history);
        }
        return CompletableFuture.failedStage(
                new GatewayException(Category.UNWANTED, "topic=" + message.topic() + " the connection has ended"));
    }

    /** Returns the message to store, with its revision. */
    private CompletionStage<Message> retain(Message message, Origin origin) {
        return PortCall.invoke(() -> retained.put(message, origin))
                .thenApply(revision -> message.withRevision(revision == null ? LOWEST_REVISION : revision))
                .exceptionallyCompose(fault -> {
                    Message unretained = unretained(message, origin, fault);
                    if (unretained == null) {
                        return CompletableFuture.failedStage(fault);
                    }
                    retainFailed.increment();
                    LOG.debug("client={} topic={} not retained", message.publisher(), message.topic(), fault);
                    return CompletableFuture.completedStage(unretained);
                });
    }

    /** Returns what to store although it could not be retained; null if nothing. */
    private static @Nullable Message unretained(Message message, Origin origin, Throwable fault) {
        if (origin instanceof Origin.OfWill) { // REFUSED: another node is responsible for the will
            return GatewayException.of(fault).category() == Category.REFUSED
                    ? new Message(message.topic(), message.payload(), message.qos(), false, message.publisher())
                            .with(message.properties())
                    : null;
        }
        return message.qos() == Qos.AT_MOST_ONCE ? message : null; // the client does not send it again
    }

    /** Appends a message when it is retained and the earlier ones are appended. They need not be stored yet. */
    private CompletionStage<Void> appendInOrder(
            Message message,
            CompletionStage<Message> kept,
            Origin origin,
            @Nullable StoreAttempt once,
            @Nullable PublishHistory history) {
        OrderKey key = OrderKey.of(message);
        CompletionStage<?> before = waiting.getOrDefault(key, CompletableFuture.completedFuture(null));
        CompletableFuture<CompletionStage<Void>> appended = before.handle((done, faultOfAnother) -> kept)
                .thenCompose(own -> own)
                .thenApply(each -> append(each, origin, once, history))
                .toCompletableFuture();
        waiting.put(key, appended);
        CompletionStage<?> unused = appended.whenComplete((done, fault) -> waiting.remove(key, appended));
        return appended.thenCompose(stored -> stored);
    }

    private CompletionStage<Void> append(
            Message message, Origin origin, @Nullable StoreAttempt once, @Nullable PublishHistory history) {
        if (origin instanceof Origin.OfWill && message.retain() && message.revision() == 0) {
            willSuperseded.increment();
            LOG.debug(
                    "client={} topic={} will dropped, the client has published since",
                    message.publisher(),
                    message.topic());
            return CompletableFuture.completedStage(null);
        }
        if (once == null) {
            return PortCall.invoke(() -> history == null ? store.append(message) : store.append(message, history));
        }
        // If this process was paused since it received the message, another gateway may have stored it.
        return PortCall.invoke(() ->
                store.appendOnce(message, once.key, once.mayBeStored || pauses.pausedSince(once.receivedAt), once));
    }
}
