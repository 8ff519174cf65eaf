// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example.store;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * A store for one gateway that keeps the latest messages in the heap. A restart loses them, so it is for trials and for
 * reading. One lock guards the log and all queues, so that a message appears in all its queues at once.
 */
public final class MemoryStore implements Store {

    private static final String MAX_BYTES = "maxBytes";
    private static final int BYTES_OF_AN_ENTRY = 300;

    private final long maxBytes;
    private final NavigableMap<Long, Logged> log = new TreeMap<>();
    private final Map<String, Logged> byId = new HashMap<>();

    /** The queues that have messages or listeners. */
    private final Map<QueueName, MemoryQueue> queues = new HashMap<>();

    private long bytes;
    private long nextPosition;

    private record Logged(StoredQueues.Entry entry, Set<QueueName> queues) {
        long bytes() {
            return entry.message().weight() + (1L + queues.size()) * BYTES_OF_AN_ENTRY;
        }
    }

    /** @param parameters {@code maxBytes}: beyond this size, the oldest messages are deleted */
    public MemoryStore(Map<String, String> parameters) {
        String size = parameters.getOrDefault(MAX_BYTES, "67108864");
        if (!Set.of(MAX_BYTES).containsAll(parameters.keySet()) || !size.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(parameters + " (expected: only " + MAX_BYTES + ", a number above 0)");
        }
        maxBytes = Long.parseLong(size);
    }

    /** Sessions have stored positions of earlier runs. These are lower, since a message takes more than a microsecond. */
    @Override
    public synchronized void start(Store.Context context) {
        nextPosition = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public synchronized CompletionStage<Void> append(Store.Write write) {
        if (write.mayBeStored() && byId.containsKey(write.id())) {
            return completedStage(null);
        }
        if (!write.permit().getAsBoolean()) {
            return failedStage(new GatewayException(Category.UNWANTED, "message " + write.id() + " was withdrawn"));
        }
        StoredQueues.Entry entry = new StoredQueues.Entry(
                write.id(),
                write.message(),
                MemoryQueue.LOG,
                System.currentTimeMillis(),
                write.reason(),
                nextPosition++);
        Logged logged = new Logged(entry, write.queues());
        if (logged.bytes() > maxBytes) {
            return failedStage(GatewayException.tooLarge(
                    Category.REFUSED, "message of " + logged.bytes() + " bytes (expected: at most " + maxBytes + ")"));
        }
        bytes += logged.bytes();
        while (bytes > maxBytes) {
            deleteOldest();
        }
        log.put(entry.position(), logged);
        byId.put(entry.id(), logged);
        write.queues().forEach(name -> queue(name).add(entry, write.attempts()));
        return completedStage(null);
    }

    private void deleteOldest() {
        Logged oldest = log.pollFirstEntry().getValue();
        bytes -= oldest.bytes();
        byId.remove(oldest.entry.id(), oldest);
        oldest.queues.forEach(name -> queue(name).deleteOldest());
    }

    private MemoryQueue queue(QueueName name) {
        return queues.computeIfAbsent(name, key -> new MemoryQueue(name, this, () -> queues.remove(name)));
    }

    /** Does not create the queue. */
    private synchronized MessageWindow messagesOf(QueueName name) {
        MemoryQueue queue = queues.get(name);
        return queue == null ? MessageWindow.emptyAt(0) : queue.window();
    }

    private static Stream<StoredMessage> from(MessageWindow messages, long position) {
        return LongStream.range(messages.firstFrom(position), messages.end()).mapToObj(messages::get);
    }

    @Override
    public CompletionStage<StartPoint> end() {
        return completedStage(knownEnd());
    }

    @Override
    public synchronized StartPoint knownEnd() {
        return pointAt(nextPosition);
    }

    private static StartPoint pointAt(long position) {
        return new StartPoint(Map.of(MemoryQueue.LOG, position));
    }

    @Override
    public synchronized Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
        return queue(queue).watch(listener, executor);
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
        return completedStage(from(messagesOf(entry.queue()), entry.place())
                .findFirst()
                .filter(found -> found.commitLogOffset() == entry.place() && found.offset() == entry.offset()));
    }

    @Override
    public synchronized CompletionStage<Optional<MessageArchive.Found>> find(String id) {
        return completedStage(Optional.ofNullable(byId.get(id))
                .map(found -> new MessageArchive.Found(
                        found.entry.message(),
                        MemoryQueue.LOG,
                        found.entry.position(),
                        found.entry.storedAtMillis(),
                        found.queues,
                        true)));
    }

    @Override
    public CompletionStage<StoredQueues.Waiting> waiting(QueueName queue, StartPoint from) {
        MessageWindow messages = messagesOf(queue);
        long first = messages.firstFrom(from.at(MemoryQueue.LOG));
        return completedStage(
                first == messages.end()
                        ? StoredQueues.Waiting.NONE
                        : new StoredQueues.Waiting(
                                messages.end() - first, messages.get(first).storedAtMillis()));
    }

    @Override
    public synchronized CompletionStage<StartPoint> startAt(QueueName queue, long millis) {
        return completedStage(pointAt(from(messagesOf(queue), 0)
                .filter(message -> message.storedAtMillis() >= millis)
                .map(StoredMessage::commitLogOffset)
                .findFirst()
                .orElse(nextPosition)));
    }

    @Override
    public synchronized CompletionStage<List<StoredQueues.Entry>> latest(QueueName queue, int most) {
        MessageWindow messages = messagesOf(queue);
        return completedStage(LongStream.rangeClosed(1, Math.min(most, messages.size()))
                .mapToObj(back -> log.get(messages.get(messages.end() - back).commitLogOffset()).entry)
                .toList());
    }

    /** There are no threads or files to release. */
    @Override
    public void close() {}
}
