// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/**
 * Reads topics to find the messages to which a broker has assigned some offsets of a light queue. One request runs at a time,
 * and owns the state.
 */
final class AssignedOffsetSearch {

    /** The broker serves other applications too. */
    private static final int MOST_PULLS = 4_096;

    private static final int PER_PULL = 32;

    private final BrokerCalls calls;
    private final QueueAddress lightQueue;
    private final NavigableSet<Long> offsets;
    private final long from;
    private final Map<Long, Long> found = new HashMap<>();
    private long before;
    private int pulls;
    private int passed;

    /** The messages are between two log positions. */
    AssignedOffsetSearch(
            BrokerCalls calls, QueueAddress lightQueue, NavigableSet<Long> offsets, long from, long before) {
        this.calls = calls;
        this.lightQueue = lightQueue;
        this.offsets = offsets;
        this.from = from;
        this.before = before;
    }

    /** The log positions of the messages that were found, by their offsets. */
    CompletionStage<Map<Long, Long>> run(Iterator<QueueAddress> queues) {
        if (!queues.hasNext() || isOver()) {
            return CompletableFuture.completedStage(found);
        }
        QueueAddress queue = queues.next();
        return calls.readableEnd(queue)
                .thenCompose(new QueueOffsetSearch(calls, queue, from)::runBefore)
                .thenCompose(first -> read(queue, first.offset(), first.end()))
                .exceptionally(fault -> {
                    Originals.throwUnlessRefused(queue.topic(), fault);
                    return null;
                })
                .thenCompose(done -> run(queues));
    }

    /** The number of messages that were read between the two log positions. */
    int passed() {
        return passed;
    }

    boolean isCutShort() {
        return pulls >= MOST_PULLS;
    }

    private boolean isOver() {
        return found.size() == offsets.size() || isCutShort();
    }

    private CompletionStage<Void> read(QueueAddress queue, long offset, long end) {
        if (offset >= end || isOver()) {
            return CompletableFuture.completedStage(null);
        }
        pulls++;
        return calls.pullLatest(queue, offset, PER_PULL, 0)
                .thenCompose(pulled ->
                        read(queue, take(pulled.messages()) && pulled.next() > offset ? pulled.next() : end, end));
    }

    /** Returns whether later messages of their queue can matter. */
    private boolean take(List<MessageExt> messages) {
        for (MessageExt each : messages) {
            long position = lightQueue.broker().positionOf(each.getCommitLogOffset());
            if (position >= before) {
                return false;
            }
            passed++;
            long assigned =
                    MessageCodec.mayHaveCopiedOffsets(each) ? -1 : MessageCodec.offsetIn(each, lightQueue.topic());
            if (offsets.contains(assigned)) {
                found.put(assigned, position);
            }
            if (assigned >= offsets.last()) {
                before = position;
            }
        }
        return true;
    }
}
