// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;

/**
 * Consecutive messages that one request adds to light queues: a reference, or the copy of one message. The next step
 * begins when this one is stored, so that the commit log has the order of the messages. ADR 004 explains the choice.
 */
record DispatchStep(List<Dispatch> messages, boolean isReference) {

    /** A reader without the messages in memory needs a second request. So many messages make up for it. */
    private static final int FEWEST_MESSAGES = 3;

    private static final int MOST_MESSAGES = 32;

    /** Bytes of a payload that gets a reference of its own. */
    private static final int LARGE = 4 << 10;

    /** The same if another gateway reads it. Storing so many bytes again takes about as long as its second request. */
    private static final int LARGE_FOR_PEER = 32 << 10;

    private static final long MOST_BYTES = 256 << 10;

    /** Brokers delete a message that much before its reference, which shortens the time for which devices can get it. */
    private static final long OLDEST_MILLIS = 3_600_000;

    /** @param needed messages that queues lack, in their order; those of each consume queue are of one block */
    static List<DispatchStep> plan(List<Dispatch> needed, Broker broker, ReferenceStore references) {
        List<DispatchStep> steps = new ArrayList<>();
        Row row = new Row();
        for (Dispatch each : needed) {
            boolean canBeNamed = canBeNamed(each, broker, references);
            if (!canBeNamed || !row.hasRoomFor(each, references)) {
                steps.addAll(row.steps(references));
                row = new Row();
            }
            if (canBeNamed) {
                row.add(each);
            } else {
                steps.add(new DispatchStep(List.of(each), false));
            }
        }
        steps.addAll(row.steps(references));
        return steps;
    }

    static List<DispatchStep> planCopies(List<Dispatch> messages) {
        return messages.stream()
                .map(each -> new DispatchStep(List.of(each), false))
                .toList();
    }

    private static boolean canBeNamed(Dispatch message, Broker broker, ReferenceStore references) {
        MessageExt stored = message.stored();
        return !message.again()
                && !InnerBatches.isPart(stored) // it has no log position of its own
                && references.showsLogOffsets(broker, stored.getTopic())
                && broker.host().millis() - stored.getStoreTimestamp() < OLDEST_MILLIS
                && ReferenceStore.canName(message.queues())
                && references.canReferAt(broker, message.message());
    }

    /** Consecutive messages that one reference can name. */
    private static final class Row {
        private final List<Dispatch> all = new ArrayList<>();
        private final Set<QueueName> queues = new HashSet<>();
        private long bytes;

        boolean hasRoomFor(Dispatch next, ReferenceStore references) {
            Set<QueueName> named = new HashSet<>(queues);
            return all.isEmpty()
                    || (all.size() < MOST_MESSAGES
                            && bytes + next.message().weight() <= MOST_BYTES
                            && (next.queueId() == all.get(0).queueId() || references.canSpanQueues())
                            && (!named.addAll(next.queues()) || ReferenceStore.canName(named)));
        }

        void add(Dispatch next) {
            all.add(next);
            queues.addAll(next.queues());
            bytes += next.message().weight();
        }

        List<DispatchStep> steps(ReferenceStore references) {
            return all.size() >= FEWEST_MESSAGES || all.stream().anyMatch(each -> isLarge(each, references))
                    ? List.of(new DispatchStep(all, true))
                    : planCopies(all);
        }

        private static boolean isLarge(Dispatch message, ReferenceStore references) {
            int size = message.message().payload().size();
            return size >= LARGE_FOR_PEER
                    || (size >= LARGE && message.queues().stream().noneMatch(references::isReadByPeer));
        }
    }
}
