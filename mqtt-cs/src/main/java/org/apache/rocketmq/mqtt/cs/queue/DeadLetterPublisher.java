// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.store.LeasedAttempt;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.Death;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages that a named queue gives up to its dead-letter exchange, in their order and many at a time. The
 * session first records that they are given up. So only these may be stored after a crash, and the next holder searches
 * for their keys, which follow from their positions. The session's window
 * limits their number. Event loop only; ends with the session.
 */
final class DeadLetterPublisher {
    private static final int BATCH_MESSAGES = 256;
    private static final int BATCH_BYTES = 4 << 20;

    /** What a message of unknown size counts for a batch. */
    private static final int ASSUMED_BYTES = 256 << 10;

    /** Searches follow each other, and a long wait for the store would count as overload. */
    private static final int BATCH_SEARCHES = 32;

    private static final Backoff RETRIES = new Backoff(100, 2_000);

    private final GroupName name;
    private final GroupServices loop;
    private final SessionWriter writer;
    private final Results results;
    private final ArrayDeque<Letter> waiting = new ArrayDeque<>(0);
    private boolean isSending;
    private int failures;

    /** The store reads it on any thread. */
    private volatile boolean isClosed;

    interface Results {
        /** @param refusal why the exchange will never get the message; null if it has it */
        void ended(int packetId, @Nullable String refusal);
    }

    private static final class Letter {
        final int packetId;
        final Delivery.Queued source;
        final Death death;
        final QueuePolicy.Target target;
        int weight = ASSUMED_BYTES;
        boolean mayBeStored;
        boolean isRecorded;

        /** Null if the message must be read from its broker. */
        @Nullable
        CachedMessage content;

        Letter(int packetId, Delivery.Queued source, Death death, QueuePolicy.Target target) {
            this.packetId = packetId;
            this.source = source;
            this.death = death;
            this.target = target;
        }

        void release() {
            if (content != null) {
                content.release();
                content = null;
            }
        }
    }

    DeadLetterPublisher(GroupName name, GroupServices loop, SessionWriter writer, Results results) {
        this.writer = writer;
        this.name = name;
        this.loop = loop;
        this.results = results;
    }

    void add(GroupMessage message, Death death, QueuePolicy.Target target) {
        Letter letter = new Letter(message.packetId(), message.source(), death, target);
        letter.weight = message.content().weight();

        MessageCache cache = loop.delivery().cache();
        Message whole = message.content().get();
        if (whole != null && cache.budget().room(Use.GROUPS) > 0) {
            letter.content = cache.keep(whole, message.source(), Use.GROUPS);
        }
        add(letter);
    }

    /** For a message that the last holder has given up. */
    void resume(int packetId, Delivery.Queued source, Death death, QueuePolicy.Target target) {
        Letter letter = new Letter(packetId, source, death, target);
        letter.mayBeStored = true;
        add(letter);
    }

    private void add(Letter letter) {
        waiting.add(letter);
        if (!isSending) {
            isSending = true;
            PortCall.execute(loop.executor(), this::sendBatch);
        }
    }

    private void sendBatch() {
        isSending = !waiting.isEmpty();
        if (isSending && waiting.element().isRecorded) {
            send(takeBatch());
        } else if (isSending) {
            List<Letter> recording = List.copyOf(waiting);
            writer.flush(() -> {
                recording.forEach(letter -> letter.isRecorded = true);
                sendBatch();
            });
        }
    }

    private List<Letter> takeBatch() {
        int most = waiting.element().mayBeStored ? BATCH_SEARCHES : BATCH_MESSAGES;
        List<Letter> batch = new ArrayList<>();
        for (long bytes = 0;
                !waiting.isEmpty() && waiting.element().isRecorded && batch.size() < most && bytes < BATCH_BYTES; ) {
            bytes += waiting.element().weight;
            batch.add(waiting.remove());
        }
        return batch;
    }

    private void send(List<Letter> batch) {
        long begunAt = loop.ports().pauses().now();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        List<CompletableFuture<List<Message>>> routed = batch.stream()
                .map(letter -> Stages.invoke(() -> route(letter, ended)).toCompletableFuture())
                .toList();
        afterAll(routed, () -> {
            List<CompletableFuture<Void>> stored = IntStream.range(0, batch.size())
                    .mapToObj(i -> routed.get(i).thenCompose(messages -> store(batch.get(i), messages, begunAt)))
                    .toList();
            afterAll(stored, () -> {
                ended.complete(null);
                endBatch(batch, stored);
            });
        });
    }

    /** The task finds the failures in the stages. */
    private void afterAll(List<? extends CompletionStage<?>> stages, Runnable task) {
        CompletionStage<Void> _ =
                Stages.all(stages).whenComplete((done, fault) -> PortCall.execute(loop.executor(), task));
    }

    private CompletionStage<List<Message>> route(Letter letter, CompletionStage<Void> ended) {
        Message whole = letter.content == null ? null : letter.content.get();
        letter.release();
        if (whole != null) {
            return route(letter, whole, ended);
        }
        return loop.delivery()
                .cache()
                .read(letter.source)
                .thenCompose(found -> route(
                        letter,
                        found.orElseThrow(() ->
                                        new GatewayException(Category.REFUSED, "the broker has deleted the message"))
                                .message(),
                        ended));
    }

    private CompletionStage<List<Message>> route(Letter letter, Message message, CompletionStage<Void> ended) {
        Person author = Objects.requireNonNull(letter.target.author());
        if (!loop.ofQueues().permissions().mayRead(author, message.topic(), Qos.AT_LEAST_ONCE)) {
            throw new GatewayException(
                    Category.REFUSED,
                    "the user who declared the queue may not subscribe to " + Tenant.local(message.topic()));
        }
        QueueName direct = loop.ports().queues().peerQueueOf(name.session());
        String queue = Objects.requireNonNull(QueueIds.nameOf(name.session()));
        return loop.ofQueues()
                .protocol()
                .route(new QueueProtocol.DeadLetter(
                        queue,
                        letter.target,
                        message,
                        letter.source,
                        letter.death,
                        topic -> loop.ofQueues().permissions().publish(author, topic, message.qos(), false) == null,
                        ended))
                .thenApply(routed -> routed.stream()
                        .map(each -> DeadLetterTrail.extend(each, message, direct, letter.death))
                        .toList());
    }

    private CompletionStage<Void> store(Letter letter, List<Message> messages, long begunAt) {
        Person author = Objects.requireNonNull(letter.target.author());
        for (Message each : messages) {
            if (loop.ofQueues().permissions().publish(author, each.topic(), each.qos(), false) != null) {
                throw new GatewayException(
                        Category.REFUSED,
                        "the user who declared the queue may not publish to " + Tenant.local(each.topic()));
            }
        }
        RetainedStore.Origin origin =
                new RetainedStore.Origin.Backend(loop.host().millis());
        return Stages.all(messages.stream()
                .map(each -> loop.ofQueues().store().store(each, origin, attempt(letter, each, begunAt), null, author))
                .toList());
    }

    /** The payload is part of it because a broker that loses the end of its log uses the positions again. */
    private String keyOf(Letter letter, Message message) {
        String text = String.join(
                "\n",
                name.toString(),
                letter.source.broker(),
                Long.toString(letter.source.place()),
                message.topic().value(),
                Integer.toString(Arrays.hashCode(message.payload().bytes())));
        return "dead-letter/" + UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The permission ends for good when the queue is closed or the lease is in doubt. */
    private LeasedAttempt attempt(Letter letter, Message message, long begunAt) {
        BooleanSupplier isHolder = () -> !isClosed && loop.ports().nodes().isLeaseSure();
        return new LeasedAttempt(
                keyOf(letter, message), letter.mayBeStored, begunAt, LeasedAttempt.untilFirstDoubt(isHolder));
    }

    private void endBatch(List<Letter> batch, List<CompletableFuture<Void>> stored) {
        if (isClosed) {
            return;
        }
        List<Letter> again = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Letter letter = batch.get(i);
            Throwable fault = stored.get(i).handle((done, failure) -> failure).join();
            if (fault == null || !isTemporary(fault)) {
                failures = 0;
                results.ended(letter.packetId, fault == null ? null : GatewayException.plainText(fault));
            } else {
                if (again.isEmpty()) {
                    loop.delays().accept(name, "a dead letter is not stored yet: " + GatewayException.plainText(fault));
                }
                letter.mayBeStored = true;
                again.add(0, letter);
            }
        }
        again.forEach(waiting::addFirst);
        if (again.isEmpty()) {
            sendBatch();
        } else if (!loop.executor().isShuttingDown()) {
            Timers.after(loop.executor(), RETRIES.pauseMillis(failures++), this::sendBatch);
        }
    }

    private static boolean isTemporary(Throwable fault) {
        Category category = GatewayException.of(fault).category();
        return category == Category.RETRY || category == Category.UNWANTED;
    }

    void close() {
        isClosed = true;
        waiting.forEach(Letter::release);
        waiting.clear();
    }
}
