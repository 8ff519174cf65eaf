// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.send.BroughtWriter.Copy;

/**
 * One consume queue of the default topic during a {@link CopyPass}, which owns it. Holds the messages of one pull.
 *
 * <p>Two offsets are stored. All messages before <i>done</i> have safe copies. None from <i>begun</i> on was ever sent, because that
 * offset is stored before the sends. So after a crash or a failover, only the messages between the two need a search.
 */
final class DivertedQueue {

    /** For queues with a message. A broker's clock orders its own messages as its log does. */
    static final Comparator<DivertedQueue> OLDEST_FIRST = Comparator.comparing(
            queue -> queue.found.getFirst().stored(),
            Comparator.comparingLong(MessageExt::getStoreTimestamp).thenComparingLong(MessageExt::getCommitLogOffset));

    final QueueAddress address;
    private final String doneName;
    private final String begunName;
    private final long end;
    private final long inDoubtBefore;
    private final ArrayDeque<Found> found = new ArrayDeque<>();
    private long next;
    private long copied;
    private long done;
    private long begun;
    private long savedDone;
    private long savedBegun;

    private record Found(MessageExt stored, Message message) {}

    /** @param prefix of the names in {@code bookmarks} */
    DivertedQueue(QueueAddress address, long end, String prefix, Map<String, Long> bookmarks) {
        String name = prefix + address.broker().name() + "/" + address.queueId();
        this.address = address;
        this.end = end;
        doneName = name + "/done";
        begunName = name + "/begun";
        savedDone = bookmarks.getOrDefault(doneName, 0L);
        savedBegun = bookmarks.getOrDefault(begunName, 0L);
        inDoubtBefore = savedBegun;
        begun = savedBegun;
        done = Math.min(savedDone, end); // a failover may have cut the queue
        copied = done;
        next = done;
    }

    boolean needsPull() {
        return found.isEmpty() && next < end;
    }

    long nextOffset() {
        return next;
    }

    /** Keeps the wanted messages of gateways. Those of services were sent to the default topic on purpose. */
    void take(PullResponse pulled, Predicate<TopicName> isWanted) {
        if (pulled.next() <= next) {
            throw new GatewayException(Category.RETRY, address + " does not show its message " + next + " yet");
        }
        for (MessageExt stored : pulled.messages()) {
            TopicName topic = MessageCodec.isFromGateway(stored) ? MessageCodec.topicOf(stored) : null;
            Message message = topic != null && isWanted.test(topic) ? MessageCodec.decode(stored) : null;
            if (message != null && stored.getQueueOffset() < end) {
                found.add(new Found(stored, message));
            }
        }
        next = Math.min(pulled.next(), end);
    }

    boolean hasMessage() {
        return !found.isEmpty();
    }

    Copy remove() {
        Found first = found.remove();
        MessageExt stored = first.stored();
        Message message = first.message();
        begun = Math.max(begun, stored.getQueueOffset() + 1);
        return new Copy(
                message.with(message.properties().withReceipt(null)), // receipts are about the first delivery
                Brought.marksFor(stored),
                "brought/" + address.broker().name() + "/" + stored.getCommitLogOffset() + "/"
                        + MessageCodec.uniqueKey(stored),
                stored.getQueueOffset() < inDoubtBefore);
    }

    /** All removed messages are stored. */
    void onCopied() {
        copied = found.isEmpty() ? next : found.getFirst().stored().getQueueOffset();
    }

    boolean hasUnsafeProgress() {
        return copied != done;
    }

    /** No single failure can take the stored copies any more, or the messages that were passed. */
    void onSafe() {
        done = copied;
    }

    /** The bookmarks that have changed since the last call. The pass ends if it cannot store them. */
    Map<String, Long> takeChanges() {
        Map<String, Long> changes = new LinkedHashMap<>();
        if (done != savedDone) {
            changes.put(doneName, done);
        }
        if (begun != savedBegun) {
            changes.put(begunName, begun);
        }
        savedDone = done;
        savedBegun = begun;
        return changes;
    }
}
