// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;

/** Light queues in memory, with copies and references. Stores nothing until the test {@link #answer}s; one thread. */
final class FakeLightQueues implements LightQueueDispatcher.CopyStore, ReferenceStore {

    /** The payloads in each queue. */
    final Map<QueueName, List<String>> payloads = new HashMap<>();

    /** What was stored: a reference as the list of its payloads, a burst as "burst" and that list, a copy as its payload. */
    final List<String> stored = new ArrayList<>();

    final Set<String> dropping = new HashSet<>(); // the broker drops the entries of references in these queues
    final List<Long> runs = new ArrayList<>(); // of the steps
    Predicate<Message> atHome = message -> true;
    Predicate<Message> isRefused = message -> false; // its copy fails at once
    CompletableFuture<Void> knownToPeers = CompletableFuture.completedFuture(null);
    boolean hasPeer;
    boolean showsLogOffsets = true;
    boolean losesAnswers;
    int copiesWithoutMemory; // so many fail at once
    int searches;
    /** Who waits for the entry of a message that may be offered. */
    Awaited awaited = Awaited.HERE;
    /** The messages that were offered. */
    final Map<Message, Turn> offered = new LinkedHashMap<>();

    private final Broker origin;
    private final Broker elsewhere = Brokers.named("elsewhere");
    private final Map<String, Found> byKey = new HashMap<>();
    private final Deque<Request> open = new ArrayDeque<>();

    /** @param topic of the sender, which keeps the order of its requests */
    private record Request(TopicName topic, Runnable action) {}

    FakeLightQueues(Broker origin) {
        this.origin = origin;
    }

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

    @Override
    public Awaited offer(Message message, Set<QueueName> queues, @Nullable Turn turn) {
        if (turn == null || awaited == Awaited.HERE) {
            return Awaited.HERE;
        }
        offered.put(message, turn);
        return awaited;
    }

    @Override
    public void storeAs(Message message, Message copy) {}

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
                addCopy(message, queues, key);
            }
            done.complete(null);
        }));
        return done;
    }

    @Override
    public CompletionStage<Boolean> store(Step step) {
        Entry first = step.entries().get(0);
        if (step.entries().stream().map(Entry::message).anyMatch(isRefused) || copiesWithoutMemory > 0) {
            return CompletableFuture.completedStage(false);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        open.add(new Request(first.message().topic(), () -> {
            boolean hasLostTargets = step.form() == Form.REFERENCE
                    && step.entries().stream().anyMatch(each -> origin.isOfEarlierGeneration(each.position()));
            if (!step.permit().getAsBoolean() || hasLostTargets) {
                done.complete(false);
                return;
            }
            runs.add(step.run());
            if (step.form() == Form.COPY) {
                addCopy(first.message(), first.queues(), first.key());
            } else {
                byKey.putIfAbsent(first.key(), addAll(step.entries(), step.form() == Form.BURST));
            }
            if (losesAnswers) {
                done.completeExceptionally(new GatewayException(Category.RETRY, "no answer"));
            } else {
                done.complete(true);
            }
        }));
        return done;
    }

    private void addCopy(Message message, Collection<QueueName> queues, String key) {
        byKey.putIfAbsent(key, new Found(null, List.of(), Set.of()));
        stored.add(textOf(message));
        queues.forEach(queue -> add(queue, message));
    }

    private Found addAll(List<Entry> entries, boolean isBurst) {
        Map<String, Long> bits = new HashMap<>();
        for (int number = 0; number < entries.size(); number++) {
            for (QueueName queue : entries.get(number).queues()) {
                bits.merge(queue.value(), 1L << number, Long::sum);
                if (!dropping.contains(queue.value())) {
                    add(queue, entries.get(number).message());
                }
            }
        }
        stored.add((isBurst ? "burst" : "")
                + entries.stream().map(each -> textOf(each.message())).toList());
        List<Reference.Target> targets = entries.stream()
                .map(each -> isBurst ? new Reference.Target("copies", 0, 0, 0, 0) : each.target())
                .toList();
        List<String> keys = entries.stream()
                .filter(each -> isBurst)
                .map(each -> MessageCodec.uniqueKeyOf(each.key()))
                .toList();
        return new Found(new Reference(entries.get(0).key(), targets, bits), keys, Set.copyOf(dropping));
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
    public Broker homeOf(Message message) {
        return atHome.test(message) ? origin : elsewhere;
    }

    @Override
    public CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        return knownToPeers;
    }

    @Override
    public boolean isReadHere(QueueName queue) {
        return false;
    }

    @Override
    public boolean isReadByPeer(QueueName queue) {
        return hasPeer;
    }
}
