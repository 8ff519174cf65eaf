// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;

/**
 * Messages that are added to light queues at the same time: some by one reference, the others by copies. The next step
 * begins when all are stored, which keeps the order of each MQTT topic and each FIFO message group. ADR 004 explains the
 * choice between a reference and a copy. Not changed after {@link #plan}.
 */
final class DispatchStep {

    /** A reader without the messages in memory needs a second request. So many messages of a queue make up for it. */
    private static final int FEWEST_IN_QUEUE = 3;

    /** Bytes of a payload that gets a reference of its own. */
    private static final int LARGE = 4 << 10;

    /** The same if another gateway reads it. Storing so many bytes again takes about as long as its second request. */
    private static final int LARGE_FOR_PEER = 32 << 10;

    private static final long MOST_BYTES = 256 << 10;

    /** Brokers delete a message that much before its reference, which shortens the time for which devices can get it. */
    private static final long OLDEST_MILLIS = 3_600_000;

    private final Messages referred = new Messages();
    private final Messages copied = new Messages();

    private static final class Messages {
        final List<Dispatch> all = new ArrayList<>();
        final Set<TopicName> topics = new HashSet<>();
        final Set<String> groups = new HashSet<>();
        final Set<QueueName> queues = new HashSet<>();
        long bytes;

        void add(Dispatch next) {
            all.add(next);
            topics.add(next.message().topic());
            queues.addAll(next.queues());
            bytes += next.message().weight();
            String group = next.group();
            if (group != null) {
                groups.add(group);
            }
        }

        boolean mustPrecede(Dispatch next) {
            return topics.contains(next.message().topic()) || groups.contains(next.group());
        }
    }

    private DispatchStep() {}

    /** @param block messages of one block that queues lack, in their order */
    static List<DispatchStep> plan(List<Dispatch> block, Broker broker, ReferenceStore references, long nowMillis) {
        Map<QueueName, Integer> counts = new HashMap<>();
        block.forEach(each -> each.queues().forEach(queue -> counts.merge(queue, 1, Integer::sum)));
        return plan(
                block,
                each -> isCheaperAsReference(each, counts, references)
                        && !each.again()
                        && !InnerBatches.isPart(each.stored()) // it has no log position of its own
                        && references.showsLogOffsets(broker, each.stored().getTopic())
                        && nowMillis - each.stored().getStoreTimestamp() < OLDEST_MILLIS
                        && ReferenceStore.canName(each.queues())
                        && references.canReferAt(broker, each.message()));
    }

    static List<DispatchStep> planCopies(List<Dispatch> messages) {
        return plan(messages, each -> false);
    }

    private static boolean isCheaperAsReference(
            Dispatch message, Map<QueueName, Integer> counts, ReferenceStore references) {
        int size = message.message().payload().size();
        return size >= LARGE_FOR_PEER
                || message.queues().stream().allMatch(queue -> counts.getOrDefault(queue, 0) >= FEWEST_IN_QUEUE)
                || (size >= LARGE && message.queues().stream().noneMatch(references::isReadByPeer));
    }

    private static List<DispatchStep> plan(List<Dispatch> messages, Predicate<Dispatch> getsReference) {
        List<DispatchStep> steps = new ArrayList<>();
        DispatchStep step = null;
        for (Dispatch each : messages) {
            boolean isReferred = getsReference.test(each);
            if (step == null || !(isReferred ? step.canRefer(each) : step.canCopy(each))) {
                step = new DispatchStep();
                steps.add(step);
            }
            (isReferred ? step.referred : step.copied).add(each);
        }
        return steps;
    }

    private boolean canRefer(Dispatch next) {
        Set<QueueName> named = new HashSet<>(referred.queues);
        return !copied.mustPrecede(next)
                && referred.all.size() < Reference.MOST
                && (referred.all.isEmpty() || referred.bytes + next.message().weight() <= MOST_BYTES)
                && (!named.addAll(next.queues()) || ReferenceStore.canName(named));
    }

    /** The copies of a step keep their order within a topic, but not across topics. */
    private boolean canCopy(Dispatch next) {
        return !referred.mustPrecede(next) && !copied.groups.contains(next.group());
    }

    List<Dispatch> referred() {
        return referred.all;
    }

    List<Dispatch> copied() {
        return copied.all;
    }
}
