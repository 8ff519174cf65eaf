// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * One light queue at one broker of an {@link InMemoryMessageStore}. Subscribers get what was {@linkplain #read read} or
 * {@linkplain #announce announced}. Safe for any thread.
 */
public final class InMemoryQueue implements SharedQueue {

    private final QueueName name;
    private final String broker;
    private final int windowSize;
    private final Runnable onAnnounced;
    private final List<StoredMessage> log = new ArrayList<>();
    private final UnreadMessages unread = new UnreadMessages(InstantSource.system());
    private MessageWindow window = MessageWindow.emptyAt(0);
    private long firstKept;
    private long latestAtMostOnce = -1;
    private int failures;
    private int fetches;
    private int looks;
    private CompletionStage<?> skipsWaitFor = CompletableFuture.completedStage(null);

    InMemoryQueue(QueueName name, String broker, int windowSize, Runnable onAnnounced) {
        this.onAnnounced = onAnnounced;
        this.name = name;
        this.broker = broker;
        this.windowSize = windowSize;
    }

    synchronized void append(Message message, long commitLogOffset, int attempts) {
        log.add(new StoredMessage(message, log.size(), commitLogOffset, System.currentTimeMillis(), attempts));
        latestAtMostOnce = message.qos() == Qos.AT_MOST_ONCE ? commitLogOffset : latestAtMostOnce;
    }

    /** Adds one entry that refers to several messages. */
    synchronized void appendParts(List<StoredMessage> parts, long commitLogOffset) {
        log.add(StoredMessage.ofParts(log.size(), commitLogOffset, System.currentTimeMillis(), parts));
        parts.stream()
                .filter(part -> part.message().qos() == Qos.AT_MOST_ONCE)
                .forEach(part -> latestAtMostOnce = part.commitLogOffset());
    }

    /** Adds the next messages of the broker to the window. */
    public synchronized void read(int most) {
        int from = (int) window.end();
        List<StoredMessage> next = log.subList(from, from + Math.min(log.size() - from, most));
        if (!next.isEmpty()) {
            unread.readTo(next.get(next.size() - 1).commitLogOffset());
            window = window.append(next, windowSize, Long.MAX_VALUE).withEarly(unread.early());
        }
    }

    /** Announces a message before it is read. See {@link UnreadMessages#announce}. */
    public void announce(long commitLogOffset, @Nullable Content content) {
        synchronized (this) {
            unread.announce(commitLogOffset, content, Long.MAX_VALUE);
            window = window.withEarly(unread.early());
        }
        onAnnounced.run(); // takes the lock of the store
    }

    /** Removes the messages that were read from the window, so that slow subscribers must fetch them. */
    public synchronized void forgetRead() {
        window = MessageWindow.emptyAt(window.end(), window.generation()).withEarly(unread.early());
    }

    synchronized Optional<StoredMessage> readAt(long commitLogOffset) {
        return log.stream()
                .skip(firstKept)
                .flatMap(entry -> entry.parts().isEmpty() ? Stream.of(entry) : entry.parts().stream())
                .filter(stored -> stored.commitLogOffset() == commitLogOffset)
                .findFirst();
    }

    synchronized void clear() {
        log.clear();
        unread.clear();
        window = MessageWindow.emptyAt(0, window.generation() + 1);
        firstKept = 0;
    }

    /** Deletes all entries before an offset from the store, but not from the window. */
    public synchronized void expireBefore(long offset) {
        firstKept = offset;
    }

    synchronized long endOffset() {
        return log.size();
    }

    synchronized long expiredFrom(long offset) {
        return Math.max(0, firstKept - offset);
    }

    /** Lets the next calls fail. */
    public synchronized void failNext(int times) {
        failures = times;
    }

    /** The number of calls of {@link #fetch}. */
    public synchronized int fetches() {
        return fetches;
    }

    /** The number of calls of {@link #window}. */
    public synchronized int looks() {
        return looks;
    }

    @Override
    public QueueName name() {
        return name;
    }

    @Override
    public String broker() {
        return broker;
    }

    @Override
    public synchronized long unreadFrom() {
        if (!unread.hasUnavailable()) {
            return Long.MAX_VALUE;
        }
        return window.end() == 0 ? 0 : log.get((int) window.end() - 1).commitLogOffset() + 1;
    }

    @Override
    public synchronized long latestAtMostOnce() {
        return latestAtMostOnce;
    }

    @Override
    public synchronized MessageWindow window() {
        looks++;
        return window;
    }

    @Override
    public synchronized CompletionStage<Long> locate(long mark) {
        if (failures > 0) {
            return fail();
        }
        return CompletableFuture.completedStage(log.stream()
                .skip(window.size() == 0 ? firstKept : Math.min(firstKept, window.first()))
                .filter(message -> message.commitLogOffset() >= mark)
                .findFirst()
                .map(StoredMessage::offset)
                .orElse((long) log.size()));
    }

    @Override
    public synchronized CompletionStage<Slice> fetch(long offset, int max) {
        fetches++;
        if (failures > 0) {
            return fail();
        }
        if (offset < firstKept) {
            return CompletableFuture.completedStage(new Slice(List.of(), firstKept));
        }
        int from = (int) Math.min(offset, log.size());
        int to = Math.min(from + max, log.size());
        return CompletableFuture.completedStage(new Slice(log.subList(from, to), to));
    }

    /** Lets {@link #skip} answer when the stage completes. */
    public synchronized void delaySkips(CompletionStage<?> until) {
        skipsWaitFor = until;
    }

    @Override
    public synchronized CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
        if (failures > 0) {
            return fail();
        }
        Skipped skipped = log.stream()
                .limit(offset < firstKept ? 0 : end)
                .skip(offset)
                .map(entry -> unwanted.skip(1, lifetimesOf(entry), entry.commitLogOffset(), entry.storedAtMillis()))
                .takeWhile(Objects::nonNull)
                .reduce(Skipped.NOTHING, Skipped::plus);
        return skipsWaitFor.thenApply(due -> skipped);
    }

    private static Lifetimes lifetimesOf(StoredMessage entry) {
        return (entry.isDeliverable() ? Stream.of(entry) : entry.parts().stream())
                .map(each -> Lifetimes.of(each.message()))
                .reduce(Lifetimes.NO_MESSAGES, Lifetimes::plus);
    }

    private <T> CompletionStage<T> fail() {
        failures--;
        return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "broker is away"));
    }
}
