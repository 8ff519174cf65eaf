// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;

/** Light queues in memory, with copies and references. Stores nothing until the test {@link #answer}s; one thread. */
final class FakeLightQueues implements LightQueueDispatcher.CopyStore, ReferenceStore {

    /** The payloads in each queue. */
    final Map<QueueName, List<String>> payloads = new HashMap<>();

    /** What was stored: a reference as the list of its payloads, a copy as its payload. */
    final List<String> stored = new ArrayList<>();

    final Set<String> dropping = new HashSet<>(); // the broker drops the entries of references in these queues
    Predicate<Message> atHome = message -> true;
    Predicate<Message> isRefused = message -> false; // its copy fails at once
    CompletableFuture<Void> knownToPeers = CompletableFuture.completedFuture(null);
    boolean canSpanQueues = true;
    boolean hasPeer;
    boolean showsLogOffsets = true;
    boolean losesAnswers;
    int copiesWithoutMemory; // so many fail at once
    int searches;

    private final Map<String, Found> byKey = new HashMap<>();
    private final Deque<Request> open = new ArrayDeque<>();

    /** @param topic of the sender, which keeps the order of its requests */
    private record Request(TopicName topic, Runnable action) {}

    /** Handles one request: the latest that no earlier one of its topic precedes. False if there is none. */
    boolean answer() {
        Request last = open.peekLast();
        if (last == null) {
            return false;
        }
        Request first = open.stream()
                .filter(each -> each.topic.equals(last.topic))
                .findFirst()
                .orElseThrow();
        open.remove(first);
        first.action.run();
        return true;
    }

    /** The gateway dies with the requests that it has not sent. */
    void dropRequests() {
        open.clear();
    }

    @Override
    public CompletionStage<Void> store(
            Message message,
            Collection<QueueName> queues,
            String key,
            boolean again,
            @Nullable StartPoint since,
            BooleanSupplier wanted) {
        if (isRefused.test(message)) {
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no further light queues"));
        }
        if (copiesWithoutMemory > 0) {
            copiesWithoutMemory--;
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no memory"));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        open.add(new Request(message.topic(), () -> {
            if (!(again && byKey.containsKey(key))) {
                byKey.putIfAbsent(key, new Found(null, Set.of()));
                stored.add(textOf(message));
                queues.forEach(queue -> add(queue, message));
            }
            done.complete(null);
        }));
        return done;
    }

    @Override
    public CompletionStage<Void> store(Broker broker, String key, List<Entry> entries, BooleanSupplier permit) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        open.add(new Request(entries.get(0).message().topic(), () -> {
            if (!permit.getAsBoolean()) {
                done.completeExceptionally(new GatewayException(Category.UNWANTED, "no permit"));
                return;
            }
            byKey.putIfAbsent(key, new Found(addAll(key, entries), Set.copyOf(dropping)));
            if (losesAnswers) {
                done.completeExceptionally(new GatewayException(Category.RETRY, "no answer"));
            } else {
                done.complete(null);
            }
        }));
        return done;
    }

    private Reference addAll(String key, List<Entry> entries) {
        Map<String, Long> bits = new HashMap<>();
        for (int number = 0; number < entries.size(); number++) {
            for (QueueName queue : entries.get(number).queues()) {
                bits.merge(queue.value(), 1L << number, Long::sum);
                if (!dropping.contains(queue.value())) {
                    add(queue, entries.get(number).message());
                }
            }
        }
        stored.add(entries.stream().map(each -> textOf(each.message())).toList().toString());
        return new Reference(key, entries.stream().map(Entry::target).toList(), bits);
    }

    private void add(QueueName queue, Message message) {
        payloads.computeIfAbsent(queue, fresh -> new ArrayList<>()).add(textOf(message));
    }

    private static String textOf(Message message) {
        return message.payload().utf8().strip();
    }

    @Override
    public CompletionStage<Optional<Found>> find(Broker broker, Sought sought) {
        searches++;
        return CompletableFuture.completedStage(Optional.ofNullable(byKey.get(sought.key())));
    }

    @Override
    public boolean showsLogOffsets(Broker broker, String topic) {
        return showsLogOffsets;
    }

    @Override
    public boolean canReferAt(Broker broker, Message message) {
        return atHome.test(message);
    }

    @Override
    public boolean canSpanQueues() {
        return canSpanQueues;
    }

    @Override
    public CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        return knownToPeers;
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return hasPeer;
    }
}
