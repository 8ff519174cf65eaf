// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.ReferencedMessages;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.fetch.LateCopies;
import org.apache.rocketmq.mqtt.ds.format.CarriedProperty;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.HostTicker;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of light queues for counts, and remembers what they need of them. So a long backlog is read once, and each
 * count gets further than the one before. A summary takes little memory, and is usually enough. One thread uses it.
 */
final class QueuePages {

    /** Brokers return at most so many entries at once. */
    private static final int ENTRIES = 32;

    private static final int BYTES_OF_PAGE = 300;
    private static final int BYTES_OF_RUN = 90;
    private static final Duration KEPT = Duration.ofMinutes(10);

    private final BrokerCalls calls;
    private final Executor thread;
    private final LateCopies lateCopies = new LateCopies();
    private final Cache<Key, Page> summaries;
    private final Cache<Key, Page> details;

    /** Offsets are valid for one server and one generation of its log. A new tenant does not use the pages of its predecessor. */
    private record Key(ReadSource source, long offsetGeneration, String queue, long offset, long tenantSince) {}

    /**
     * @param runs each message, or one run for all of them
     * @param next the offset behind the entries
     * @param cost of the pulls, see {@link CountAllowance}
     */
    record Page(List<MessageRun> runs, long next, long cost) {

        Page summary() {
            return new Page(runs.stream().reduce(MessageRun::plus).stream().toList(), next, cost);
        }
    }

    /** @param thread of the caller; stages complete there */
    QueuePages(BrokerCalls calls, Executor thread) {
        this.calls = calls;
        this.thread = thread;
        summaries = newCache(calls.host());
        details = newCache(calls.host());
    }

    private static Cache<Key, Page> newCache(Host host) {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .ticker(new HostTicker(host))
                .expireAfterAccess(KEPT)
                .maximumWeight(Runtime.getRuntime().maxMemory() / 128)
                .<Key, Page>weigher((key, page) -> BYTES_OF_PAGE
                        + page.runs.stream().mapToInt(QueuePages::weightOf).sum())
                .build();
    }

    private static int weightOf(MessageRun run) {
        Message head = run.head();
        return BYTES_OF_RUN + (head == null ? 0 : head.weight());
    }

    private Key keyOf(LightQueue queue, long offset) {
        long tenantSince = calls.owners().tenants().beginningOf(LmqNames.tenantOf(queue.name()));
        return new Key(
                queue.broker().readSource(), queue.broker().offsetGeneration(), queue.name(), offset, tenantSince);
    }

    /** Null unless it was read recently. */
    @Nullable
    Page summary(LightQueue queue, long offset) {
        return summaries.getIfPresent(keyOf(queue, offset));
    }

    /** Null unless it was read recently. */
    @Nullable
    Page details(LightQueue queue, long offset) {
        return details.getIfPresent(keyOf(queue, offset));
    }

    /**
     * Pages end at multiples of their size, so that counts from different offsets soon meet the same ones.
     *
     * @param needsHead whether a message of a burst must be read too
     */
    CompletionStage<Page> read(LightQueue queue, long offset, Predicate<MessageRun> needsHead) {
        Key key = keyOf(queue, offset);
        return queue.pull(offset, (int) (ENTRIES - offset % ENTRIES))
                .thenComposeAsync(pulled -> new Reading(queue, needsHead).run(pulled, offset), thread)
                .thenApplyAsync(
                        page -> {
                            if (page.next > offset && key.equals(keyOf(queue, offset))) {
                                summaries.put(key, page.summary());
                                details.put(key, page);
                            }
                            return page;
                        },
                        thread);
    }

    /** Turns the entries of one pull into a page. It has the payloads of one burst at a time. */
    private final class Reading {

        private final LightQueue queue;
        private final Predicate<MessageRun> needsHead;
        private final List<MessageRun> runs = new ArrayList<>();
        private long bytes;
        private int messagesOfBursts;

        Reading(LightQueue queue, Predicate<MessageRun> needsHead) {
            this.queue = queue;
            this.needsHead = needsHead;
        }

        CompletionStage<Page> run(PullResponse pulled, long offset) {
            List<MessageExt> entries = List.copyOf(pulled.messages());
            CompletionStage<Void> added = CompletableFuture.completedStage(null);
            for (MessageExt entry : entries) {
                bytes += entry.getStoreSize();
                added = queue.has(entry) ? added.thenCompose(done -> add(entry)) : added;
            }
            return added.thenCombineAsync(
                    lateCopies.among(queue, pulled.firstFrom(offset), entries),
                    (done, late) -> new Page(
                            runs.stream()
                                    .filter(run -> !late.contains(run.firstPosition()))
                                    .toList(),
                            pulled.next(),
                            CountAllowance.costOf(bytes) + messagesOfBursts / ENTRIES),
                    thread);
        }

        private CompletionStage<Void> add(MessageExt entry) {
            long position = queue.broker().positionOf(entry.getCommitLogOffset());
            long storedAt = CarriedProperty.storedAtMillis(entry);
            Reference burst = Reference.decode(entry, queue.name());
            if (burst == null) {
                add(MessageCodec.isCopy(entry) ? null : entry, position, storedAt);
                return CompletableFuture.completedStage(null);
            }
            List<Integer> numbers = burst.numbersIn(queue.name());
            List<MessageRun> unread = numbers.stream()
                    .map(number -> MessageRun.of(lifetimeOf(burst, number), position + number, storedAt, null))
                    .toList();
            if (unread.stream().noneMatch(needsHead)) {
                runs.addAll(unread);
                return CompletableFuture.completedStage(null);
            }
            messagesOfBursts += numbers.size();
            return new ReferencedMessages(calls, queue.broker())
                    .read(numbers.stream().map(burst.targets()::get).toList())
                    .thenAcceptAsync(
                            read -> {
                                bytes += read.values().stream()
                                        .mapToLong(MessageExt::getStoreSize)
                                        .sum();
                                numbers.forEach(number -> add(
                                        ReferencedMessages.messageOf(burst, number, read),
                                        position + number,
                                        storedAt));
                            },
                            thread);
        }

        private void add(@Nullable MessageExt stored, long position, long storedAt) {
            Message message = stored == null ? null : MessageCodec.decode(stored);
            if (message != null) {
                Message head = new Message(
                        message.topic(),
                        Payload.EMPTY,
                        message.qos(),
                        message.retain(),
                        message.publisher(),
                        0,
                        message.properties());
                runs.add(MessageRun.of(head, position, storedAt));
            }
        }
    }

    /** A reference tells the lifetimes only if a message has QoS 0 or expires. */
    private static Lifetimes lifetimeOf(Reference burst, int number) {
        return burst.lifetimes().isEmpty()
                ? Lifetimes.of(false, 0)
                : burst.lifetimes().get(number);
    }
}
