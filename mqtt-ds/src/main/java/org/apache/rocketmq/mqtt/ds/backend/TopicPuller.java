// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.LogMerge;

/**
 * Pulls the new messages of one topic and broker for a {@link LogMerge}. A queue is complete up to its last message. It is
 * complete up to a message of another queue if its end is requested after that message was seen, because a broker fills
 * its queues in the order of its log. One request tells the ends of all queues, for all messages seen so far. A message
 * that directly follows the last one in the log needs no such proof.
 *
 * <p>Owned by a {@link MergingReader}, which drops it after a failure, and when another server is read.
 */
final class TopicPuller {

    private final List<PulledQueue> queues;
    private final LogMerge<PulledQueue> merge;
    private final ShardContext context;
    private final ReadSource server;
    private boolean isAskingForEnds;
    private volatile long otherQueues; // with messages, as the broker has told last
    private long behindLast = -1; // commit-log offset at which the last message that was taken ends

    /** @param queue index of its queue */
    record Pulled(MessageExt message, int queue) {}

    TopicPuller(List<PulledQueue> queues, ShardContext context) {
        this.queues = queues;
        this.merge = new LogMerge<>(queues);
        this.context = context;
        this.server = queues.get(0).address.broker().readSource();
    }

    /**
     * Whether new requests would go to another server than the first ones, so that their answers prove nothing. A pull is
     * held at the master, and the gateway then changes to a slave that is behind. The held pull brings a new message. The
     * slave lacks an earlier message of another queue, and reports that queue as complete. The new message would
     * overtake the earlier message.
     */
    boolean readsAnotherServer() {
        return !server.equals(queues.get(0).address.broker().readSource());
    }

    /**
     * Removes the waiting messages in the order of the log, up to the first that a message of another queue may
     * precede. See {@code MergingReaderTest#fetchesEarlierMessagesOfQueuesWhosePullsAreStillHeld}. No message can
     * precede one that begins where the last message ends. See
     * {@code MergingReaderTest#asksForNoEndsWhileNothingIsBetweenTheMessagesInTheLog}.
     */
    List<Pulled> take() {
        List<Pulled> taken = new ArrayList<>(0);
        for (PulledQueue queue = merge.earliest();
                queue.first() == behindLast || merge.isDue(queue.first());
                queue = merge.earliest()) {
            MessageExt message = queue.removeFirst();
            behindLast = message.getCommitLogOffset() + message.getStoreSize();
            taken.add(new Pulled(message, queues.indexOf(queue)));
        }
        return taken;
    }

    /** For each queue, the offset behind the messages that were taken. */
    long[] offsets() {
        return queues.stream().mapToLong(PulledQueue::offset).toArray();
    }

    /** Whether each queue could be read, and no message waits. */
    boolean isIdle() {
        return queues.stream().allMatch(queue -> queue.isAnswered() && queue.first() == LogMerge.EMPTY);
    }

    boolean hasLostMessages() {
        return queues.stream().anyMatch(PulledQueue::hasLostMessages);
    }

    /** Starts the requests that are due. Each completes with a change of this object, which its owner applies. */
    List<CompletionStage<Runnable>> request() {
        long earliest = merge.earliest().first();
        long seen = queues.stream().mapToLong(PulledQueue::seenTo).max().orElseThrow();
        List<CompletionStage<Runnable>> started = new ArrayList<>(1);
        if (!isAskingForEnds && queues.stream().anyMatch(queue -> queue.holdsBack(earliest) && queue.seemsAtEnd())) {
            started.add(askForEnds(seen));
        }
        for (PulledQueue queue : queues) {
            CompletionStage<Runnable> pull = queue.request(earliest, seen);
            if (pull != null) {
                started.add(pull);
            }
        }
        return started;
    }

    /** A producer can learn of new queues before the gateway. If these can be read, another reader takes over. */
    private CompletionStage<Void> findOtherQueues(String topic, Map<Integer, Long> ends) {
        long before = otherQueues;
        otherQueues = ends.size() <= queues.size()
                ? 0
                : ends.entrySet().stream()
                        .filter(end -> end.getKey() >= queues.size() && end.getValue() > 0)
                        .count();
        return otherQueues > before ? context.readers().refresh.apply(topic) : CompletableFuture.completedStage(null);
    }

    /**
     * Asks for the ends of all queues. The answer proves nothing about messages that were seen after the request,
     * because another queue can have got an earlier message after the broker answered. See
     * {@code MergingReaderTest#trustsEndsOnlyForMessagesThatWereSeenBeforeTheRequest}. If the answer lacks the end of a
     * queue, that queue is pulled.
     */
    private CompletionStage<Runnable> askForEnds(long seen) {
        isAskingForEnds = true;
        QueueAddress any = queues.get(0).address;
        return context.ends()
                .apply(any.broker(), any.topic())
                .exceptionally(fault -> {
                    context.pullTerms().failures().increment();
                    return Map.of();
                })
                .thenCompose(ends -> findOtherQueues(any.topic(), ends).thenApply(found -> ends))
                .thenApply(ends -> () -> {
                    isAskingForEnds = false;
                    queues.forEach(queue -> queue.endsAt(ends.get(queue.address.queueId()), seen));
                });
    }
}
