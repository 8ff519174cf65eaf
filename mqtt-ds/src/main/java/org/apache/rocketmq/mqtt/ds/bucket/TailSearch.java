// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Finds a log position among the last entries of a light queue, with one pull that also brings the messages from there on.
 * That is enough for most sessions that return. No state; any thread.
 *
 * @param onEntry gets the last entry before the position
 * @param inIndex searches a queue with the given end if one pull is not enough; null to search with further pulls
 */
record TailSearch(
        BrokerCalls calls,
        QueueAddress queue,
        long position,
        LightQueue.PullListener listener,
        Consumer<KnownEntry> onEntry,
        @Nullable LongFunction<CompletionStage<Found>> inIndex) {
    static final int MOST_ENTRIES = 8;

    /** The entries of a whole fleet may wait for their readers, outside the memory budget. */
    private static final int MOST_BYTES = 16 << 10;

    /**
     * Needs no pull if the queue still ends with the entry that the session knows. That does not prove the offset: an
     * operator may have deleted the queue, and it may have grown to the same end. So no reader may start there without
     * a pull. See {@code KnownEntryStoriesTest#theNextMessageShowsThatAQueueWasDeletedByHand}.
     *
     * @param needsProof whether a reader starts in any case
     * @param shownEnd an earlier end of the queue, behind the known entry; otherwise 0. The pull then tells the present
     *     end
     */
    CompletionStage<Found> run(@Nullable KnownEntry known, boolean needsProof, long shownEnd) {
        Broker broker = queue.broker();
        // After a failover, the new log may lack the known entry, and the queue may have grown to the same end with
        // other messages. (TailSearchTest#doesNotTrustTheOffsetOfAKnownEntryFromAnotherLog) And an entry at or behind
        // the position was read but not delivered, so the session needs it again.
        // (TailSearchTest#findsAKnownEntryThatTheSessionHasNotPassed)
        if (known == null || known.logGeneration() != broker.logGeneration() || known.position() >= position) {
            return end(shownEnd).thenCompose(this::runBefore);
        }
        // If the known entry has expired, the broker may have deleted the queue. A pull would create it again, and an
        // equal end may belong to a new queue. (TailSearchTest#doesNotTrustTheOffsetOfAKnownEntryThatHasExpired)
        boolean isKept = broker.logStart().keeps(known.position(), broker.host().nanos());
        if (isKept && needsProof) {
            return runFrom(known.offset(), MOST_ENTRIES);
        }
        return end(shownEnd > known.offset() + 1 ? shownEnd : 0).thenCompose(end -> {
            long count = end - known.offset();
            if (count == 1 && isKept) {
                return CompletableFuture.completedStage(new Found(end, end));
            }
            return count >= 1 && count <= MOST_ENTRIES ? runFrom(known.offset(), count) : runBefore(end);
        });
    }

    /**
     * An earlier end saves a request only before a pull, whose answer has the present end. A search in the index would
     * take the earlier end for the present end, and miss the messages between them.
     */
    private CompletionStage<Long> end(long shown) {
        return shown > 0 && inIndex == null ? CompletableFuture.completedStage(shown) : calls.endAtMaster(queue);
    }

    /**
     * Pulls the last two entries: the usual case is one missed message, and the entry before it proves that it is the
     * first.
     */
    private CompletionStage<Found> runBefore(long end) {
        return inIndex != null && end > 2 ? inIndex.apply(end) : runFrom(Math.max(0, end - 2), Math.min(2, end));
    }

    CompletionStage<Found> runFrom(long first, long count) {
        if (count == 0) {
            return CompletableFuture.completedStage(new Found(0, 0, 0));
        }
        long generation = queue.broker().logGeneration();
        return calls.pullLatest(queue, first, (int) count, 0)
                .thenCompose(pulled -> findIn(pulled, pulled.firstFrom(first), generation));
    }

    private CompletionStage<Found> findIn(PullResponse pulled, long first, long generation) {
        long end = pulled.max();
        List<MessageExt> entries = pulled.messages();
        if (entries.isEmpty()) {
            boolean areAllExpired = end > 0 && pulled.min() == end;
            return areAllExpired
                    ? CompletableFuture.completedStage(new Found(end, end, position))
                    : calls.endAtMaster(queue).thenCompose(told -> searchBefore(told, told));
        }
        int before = entries.size();
        while (before > 0 && positionOf(entries.get(before - 1)) >= position) {
            before--;
        }
        long offset = first + before;
        // All pulled entries are at or behind the position, so the session may have missed earlier entries too.
        // (TailSearchTest#searchesBeforeThePulledEntriesIfAllAreNew)
        if (before == 0 && first > 0) {
            return searchBefore(first, end);
        }
        // All pulled entries are before the position, and the queue has more. The position may be further on.
        // (TailSearchTest#searchesBehindThePulledEntriesIfAllAreOld)
        if (before == entries.size() && offset < end) {
            return searchBefore(end, end);
        }
        long from = before == 0 ? 0 : positionOf(entries.get(before - 1)) + 1;
        if (before > 0) {
            onEntry.accept(new KnownEntry(generation, offset - 1, from - 1));
        }
        return CompletableFuture.completedStage(new Found(offset, end, from, rest(pulled, before, offset)));
    }

    private @Nullable PullResponse rest(PullResponse pulled, int index, long offset) {
        List<MessageExt> entries =
                List.copyOf(pulled.messages().subList(index, pulled.messages().size()));
        long bytes = 0;
        for (MessageExt each : entries) {
            bytes += Math.max(each.getStoreSize(), each.getBody() == null ? 0 : each.getBody().length);
        }
        if (entries.isEmpty() || bytes > MOST_BYTES) {
            return null;
        }
        PullResponse rest = new PullResponse(pulled.outcome(), entries, pulled.next(), pulled.min(), pulled.max());
        listener.onPulled(queue, offset, rest);
        return rest;
    }

    private long positionOf(MessageExt entry) {
        return queue.broker().positionOf(Reference.lastOffsetOf(entry));
    }

    private CompletionStage<Found> searchBefore(long bound, long end) {
        if (inIndex != null && end > 0) {
            return inIndex.apply(end);
        }
        return new QueueOffsetSearch(calls, queue, position)
                .runBefore(bound)
                .thenApply(found -> new Found(found.offset(), end, found.from()));
    }
}
