// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send.keys;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/**
 * Finds keys that the index of a broker may lack: among the last messages that a queue got before its master started or was
 * elected, and among all messages if there is no index. These messages never change, so they are read once, and a hash of
 * each key is kept. Any thread.
 */
public final class UnindexedKeys {

    /** The messages of one reading. */
    public static final int RANGE = 20_000;

    /** With 80 KB for each reading, at most 20 MB. Beyond it, the one that was not used for longest is dropped. */
    static final int MOST_READINGS = 256;

    private static final int MAX_MESSAGES_PER_PULL = 32;

    /** A range of more messages is halved if the index may lack some: it may have all of one half. */
    private static final int MOST_UNDIVIDED = 1_000;

    private final Executor owner;
    private final KeyScanner.Source source;
    private final KeyScanner scanner;

    /** In the order of their last use. Only the owner uses them. */
    private final Map<Subject, Reading> readings = new LinkedHashMap<>(16, 0.75f, true);

    /** @param range the offset behind its messages, or one of the constants */
    private record Subject(QueueAddress queue, long range) {
        static final long BEFORE_START = -1;
        static final long BEFORE_ELECTION = -2;
    }

    /** @param start the boot time, the epoch of an election, or the commit-log offset of the last message */
    private record Reading(long start, long logGeneration, CompletableFuture<Hashes> hashes) {

        boolean serves(Reading wanted) {
            return start == wanted.start && logGeneration == wanted.logGeneration && !hashes.isCompletedExceptionally();
        }
    }

    /** The hashes of the keys in a range of a queue, by offset.  */
    private static final class Hashes {
        private final long from;
        private final int[] values;

        /** Only after an election: the index has the message behind the range, and so all later ones. */
        private volatile boolean isRestIndexed;

        Hashes(long to) {
            this.from = Math.max(0, to - RANGE);
            this.values = new int[(int) (to - from)];
        }

        long to() {
            return from + values.length;
        }

        void add(MessageExt message) {
            long offset = message.getQueueOffset();
            if (offset >= from && offset < to()) {
                values[(int) (offset - from)] = Objects.hashCode(MessageCodec.uniqueKey(message));
            }
        }

        /** The first offset from {@code start} on that may have the key; {@link #to} if there is none. */
        long next(String key, long start) {
            int hash = key.hashCode();
            int index = (int) (start - from);
            while (index < values.length && values[index] != hash) {
                index++;
            }
            return from + index;
        }
    }

    public UnindexedKeys(KeyScanner.Source source, KeyScanner scanner, Executor owner) {
        this.owner = owner;
        this.source = source;
        this.scanner = scanner;
    }

    /**
     * The log position of the message with the key, if it is one of them. May be empty if the index has it.
     *
     * @param end asks the broker for the offset after these messages
     */
    public CompletionStage<Optional<Long>> find(
            QueueAddress queue, String key, long bootMillis, IndexCoverage index, Supplier<CompletionStage<Long>> end) {
        return Stages.start(() -> hashesOf(new Subject(queue, Subject.BEFORE_START), bootMillis, index, end), owner)
                .thenCompose(hashes -> find(queue, key, hashes, hashes.from));
    }

    /**
     * The same for a master whose log may have been cut while it was a slave. Its index may also skip its first own messages.
     *
     * @param end asks the broker for the end of the queue
     */
    public CompletionStage<Optional<Long>> findAfterCut(
            QueueAddress queue, String key, long epoch, IndexCoverage index, Supplier<CompletionStage<Long>> end) {
        return Stages.start(() -> hashesOf(new Subject(queue, Subject.BEFORE_ELECTION), epoch, index, end), owner)
                .thenCompose(hashes -> find(queue, key, hashes, hashes.from)
                        .thenCompose(found -> found.isPresent() || hashes.isRestIndexed
                                ? CompletableFuture.completedStage(found)
                                : end.get().thenCompose(to -> findInRest(queue, key, hashes, index, to))));
    }

    private CompletionStage<Optional<Long>> findInRest(
            QueueAddress queue, String key, Hashes hashes, IndexCoverage index, long to) {
        if (to <= hashes.to()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return index.logOffsetIfIndexed(queue, hashes.to())
                .thenComposeAsync(
                        next -> {
                            if (next.isPresent()) {
                                hashes.isRestIndexed = true;
                                return CompletableFuture.completedStage(Optional.empty());
                            }
                            // The next search reads up to the new end.
                            readings.computeIfPresent(
                                    new Subject(queue, Subject.BEFORE_ELECTION),
                                    (same, reading) -> reading.hashes().isDone() ? null : reading);
                            return scanner.find(queue, key, Math.max(hashes.to(), to - RANGE), to);
                        },
                        owner);
    }

    /**
     * For a master that keeps no index, or does not tell it. Goes back from the end of the queue until the messages are too
     * old, have expired, or are in the index.
     *
     * @param since a log position; the message is not before it
     */
    public CompletionStage<Optional<Long>> findWithoutIndex(
            QueueAddress queue, String key, long since, IndexCoverage index, long end) {
        long to = end - end % RANGE;
        return scanner.find(queue, key, to, end)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : findBefore(queue, key, since, index, to));
    }

    /** The last message identifies a range: a topic that was created again has other messages at the same offsets. */
    private CompletionStage<Optional<Long>> findBefore(
            QueueAddress queue, String key, long since, IndexCoverage index, long to) {
        if (to == 0) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return source.pull(queue, PullFilter.ALL, to - 1, 1).thenCompose(pulled -> {
            long last =
                    pulled.messages().isEmpty() ? -1 : pulled.messages().get(0).getCommitLogOffset();
            if (to <= pulled.min() || (last >= 0 && queue.broker().positionOf(last) < since)) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            return Stages.start(
                            () -> hashesOf(
                                    new Subject(queue, to), last, index, () -> CompletableFuture.completedStage(to)),
                            owner)
                    .thenCompose(hashes -> find(queue, key, hashes, hashes.from))
                    .thenCompose(found -> found.isPresent()
                            ? CompletableFuture.completedStage(found)
                            : index.logOffsetIfIndexed(queue, to - RANGE)
                                    .thenCompose(first -> first.isPresent()
                                            ? CompletableFuture.completedStage(found)
                                            : findBefore(queue, key, since, index, to - RANGE)));
        });
    }

    /** Reads each message with the same hash, since other keys can have it, too. */
    private CompletionStage<Optional<Long>> find(QueueAddress queue, String key, Hashes hashes, long start) {
        long offset = hashes.next(key, start);
        if (offset == hashes.to()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return scanner.find(queue, key, offset, offset + 1)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : find(queue, key, hashes, offset + 1));
    }

    private CompletionStage<Hashes> hashesOf(
            Subject subject, long start, IndexCoverage index, Supplier<CompletionStage<Long>> end) {
        QueueAddress queue = subject.queue();
        Reading fresh = new Reading(start, queue.broker().logGeneration(), new CompletableFuture<>());
        Reading known = readings.get(subject);
        if (known != null && known.serves(fresh)) {
            return known.hashes();
        }
        readings.put(subject, fresh);
        if (readings.size() > MOST_READINGS) {
            readings.remove(readings.keySet().iterator().next());
        }
        CompletionStage<Hashes> _ = CompletableFuture.completedFuture(end)
                .thenCompose(Supplier::get)
                .thenApply(Hashes::new)
                .thenCompose(hashes -> readUnexpired(queue, index, hashes))
                .whenComplete((hashes, fault) -> {
                    if (fault == null) {
                        fresh.hashes().complete(hashes);
                    } else {
                        fresh.hashes().completeExceptionally(fault);
                    }
                });
        return fresh.hashes();
    }

    /**
     * The index lacks expired messages too. Without the start of the queue, their range would be halved again and
     * again, with about a hundred pulls one after another while the publisher waits.
     * See {@code UnindexedKeysTest#doesNotDivideARangeOfExpiredMessages}.
     */
    private CompletionStage<Hashes> readUnexpired(QueueAddress queue, IndexCoverage index, Hashes hashes) {
        CompletionStage<Long> start = hashes.to() - hashes.from <= MOST_UNDIVIDED
                ? CompletableFuture.completedStage(hashes.from)
                : source.pull(queue, PullFilter.ALL, hashes.from, 1).thenApply(PullResponse::min);
        return start.thenCompose(first -> readGaps(queue, index, hashes, Math.max(hashes.from, first), hashes.to()));
    }

    private CompletionStage<Hashes> readGaps(
            QueueAddress queue, IndexCoverage index, Hashes hashes, long from, long to) {
        if (to - from <= MAX_MESSAGES_PER_PULL) {
            return read(queue, hashes, from, to);
        }
        return index.covers(queue, from, to).thenCompose(isIndexed -> {
            if (isIndexed) {
                return CompletableFuture.completedStage(hashes);
            }
            long middle = from + (to - from) / 2;
            return to - from <= MOST_UNDIVIDED
                    ? read(queue, hashes, from, to)
                    : readGaps(queue, index, hashes, from, middle)
                            .thenCompose(half -> readGaps(queue, index, hashes, middle, to));
        });
    }

    private CompletionStage<Hashes> read(QueueAddress queue, Hashes hashes, long offset, long to) {
        if (offset >= to) {
            return CompletableFuture.completedStage(hashes);
        }
        return source.pull(queue, PullFilter.ALL, offset, MAX_MESSAGES_PER_PULL).thenCompose(response -> {
            response.messages().forEach(hashes::add);
            if (response.outcome() == PullResponse.Outcome.NOTHING_NEW) {
                return CompletableFuture.completedStage(hashes);
            }
            if (response.next() <= offset) {
                throw new GatewayException(Category.RETRY, "the broker does not return " + queue + " at " + offset);
            }
            return read(queue, hashes, response.next(), to);
        });
    }
}
