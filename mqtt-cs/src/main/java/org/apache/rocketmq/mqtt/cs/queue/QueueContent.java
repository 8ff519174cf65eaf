// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.queue.BindingGraph;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutingNote;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;

/**
 * Decides which entries of its light queues are messages of a named queue. Immutable.
 *
 * @param starts from where each filter is read
 * @param direct the light queue with dead letters that an operator sends again
 * @param isPlain see {@link QueueDefinition#isPlain}
 */
record QueueContent(
        QueueDefinition definition,
        Map<TopicFilter, StartPoint> starts,
        QueueName direct,
        BindingGraph ways,
        boolean isPlain) {

    QueueContent(QueueDefinition definition, Map<TopicFilter, StartPoint> starts, QueueName direct) {
        this(definition, starts, direct, new BindingGraph(definition.allPeriods()), definition.isPlain());
    }

    boolean includes(OutgoingMessage outgoing) {
        Delivery.Queued source = (Delivery.Queued) outgoing.source();
        TopicName topic = outgoing.message().topic();
        if (source.queue().equals(direct)) { // a topic that names the session must not avoid the rules for the queue
            ClientId addressee = topic.addressee();
            return addressee == null || !QueueIds.isSession(addressee);
        } else if (DeadLetterTrail.hasLeft(outgoing.message(), direct)) {
            return false;
        }
        return outgoing.isRepeated()
                || ((definition.gaps().isEmpty() || wasRead(topic, source))
                        && meetsCondition(outgoing.message(), source));
    }

    private boolean wasRead(TopicName topic, Delivery.Queued at) {
        return definition.filters().stream().anyMatch(filter -> filter.matches(topic) && wasBound(filter, at));
    }

    private boolean meetsCondition(Message message, Delivery.Queued at) {
        RoutingNote note = RoutingNote.of(message);
        if (isPlain && note.isEmpty() && !DottedFilters.apply(message.topic())) {
            return true;
        }
        return ways.test(message, note, at.broker(), at.place(), copy -> wasRead(copy, at)) == Verdict.TAKEN;
    }

    private boolean wasBound(TopicFilter filter, Delivery.Queued at) {
        return at.place() >= starts.getOrDefault(filter, StartPoint.EARLIEST).at(at.broker())
                && definition.gaps().stream()
                        .noneMatch(gap -> gap.filter().equals(filter) && gap.contains(at.broker(), at.place()));
    }

    /** In Unix milliseconds; 0: never. */
    long expiryOf(OutgoingMessage outgoing) {
        long own = outgoing.message().properties().expiresAtMillis();
        long lifetime = definition.settings().messageTtlMillis();
        if ((lifetime == 0 && !definition.settings().policy().hasZeroTtl()) || outgoing.storedAtMillis() == 0) {
            return own;
        }
        long ofQueue = outgoing.storedAtMillis() + lifetime;
        return own == 0 ? ofQueue : Math.min(own, ofQueue);
    }
}
