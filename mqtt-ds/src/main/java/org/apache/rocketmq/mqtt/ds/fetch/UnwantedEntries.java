// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.fetch.SkipSearch.Entry;
import org.apache.rocketmq.mqtt.ds.fetch.SkipSearch.Stretch;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.jspecify.annotations.Nullable;

/** Pulls entries of a light queue while they are unwanted. It keeps no payloads and follows no references. Any thread. */
record UnwantedEntries(LightQueue queue, Unwanted unwanted, LmqMeters meters) implements SkipSearch.Source {

    private static final int PAGE = SkipSearch.PAGE;

    /** From disk they return a quarter of a page. A page of large messages stays incomplete. */
    private static final int PULLS_PER_PAGE = 4;

    /** Pulls the pages at the same time, except beside a bucket: there, each would have to search for its start. */
    @Override
    public CompletionStage<Stretch> read(long offset, int count) {
        CompletionStage<Stretch> all = CompletableFuture.completedStage(new Stretch(List.of(), false));
        for (int before = 0; before < count; before += PAGE) {
            long first = offset + before;
            long end = Math.min(first + PAGE, offset + count);
            CompletionStage<Stretch> started =
                    queue.mayHaveEntriesOfOthers() ? null : readPage(first, end, PULLS_PER_PAGE);
            all = all.thenCompose(earlier -> offset + earlier.entries().size() < first
                    ? CompletableFuture.completedStage(earlier)
                    : (started == null ? readPage(first, end, PULLS_PER_PAGE) : started).thenApply(earlier::plus));
        }
        return all;
    }

    private CompletionStage<Stretch> readPage(long offset, long end, int pulls) {
        meters.catchUpPulls.increment();
        return queue.broker()
                .skipPulls()
                .run(() -> queue.pull(offset, (int) (end - offset)))
                .thenApply(response -> unwantedIn(response, offset))
                .thenCompose(found -> {
                    long next = offset + found.entries().size();
                    return found.isLast() || next >= end || pulls == 1
                            ? CompletableFuture.completedStage(found)
                            : readPage(next, end, pulls - 1).thenApply(found::plus);
                });
    }

    private Stretch unwantedIn(PullResponse response, long offset) {
        List<Entry> entries = new ArrayList<>();
        if (response.firstFrom(offset) == offset) { // otherwise a fetch has to count the deleted entries
            for (MessageExt stored : response.messages()) {
                Lifetimes lifetimes = lifetimesOf(stored);
                long position = queue.broker().positionOf(Reference.lastOffsetOf(stored));
                Skipped skipped =
                        lifetimes == null ? null : unwanted.skip(1, lifetimes, position, stored.getStoreTimestamp());
                if (skipped == null) {
                    return new Stretch(entries, true);
                }
                entries.add(new Entry(
                        offset + entries.size(),
                        MessageCodec.offsetIn(stored, queue.name()),
                        stored.getCommitLogOffset(),
                        stored.getStoreTimestamp(),
                        skipped,
                        Tally.decode(stored, queue.name())));
            }
        }
        return new Stretch(entries, entries.isEmpty());
    }

    /** Null for an entry that cannot be decoded, which a fetch has to report. */
    private @Nullable Lifetimes lifetimesOf(MessageExt stored) {
        if (!queue.has(stored) || MessageCodec.isCopy(stored) || OffsetFillers.isFiller(stored)) {
            return Lifetimes.NO_MESSAGES;
        }
        Reference reference = Reference.decode(stored, queue.name());
        if (reference != null) {
            return reference.lifetimesIn(queue.name());
        }
        Message message = MessageCodec.decode(stored);
        return message == null ? null : Lifetimes.of(message);
    }
}
