// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The part of a light queue that a session has yet to get. Immutable.
 *
 * @param filter null for a queue of the session itself
 * @param repeated messages that the session has passed, and sends again
 * @param gaps in which the filter was not bound to a named queue
 */
public record UnreadQueue(
        QueueName queue,
        @Nullable TopicFilter filter,
        QueuePosition position,
        List<Delivery.Queued> repeated,
        List<QueueDefinition.Gap> gaps,
        MessageRule rule) {

    public static UnreadQueue of(QueueName queue, @Nullable TopicFilter filter, QueuePosition position) {
        return new UnreadQueue(queue, filter, position, List.of(), List.of(), MessageRule.ALL);
    }

    public UnreadQueue and(MessageRule further) {
        return new UnreadQueue(queue, filter, position, repeated, gaps, rule.and(further));
    }

    /** @param done log positions by broker */
    public UnreadQueue without(Map<String, List<Long>> done) {
        Map<String, List<Long>> early = new HashMap<>(position.early());
        done.forEach((broker, more) -> early.merge(
                broker,
                more,
                (one, other) -> Stream.concat(one.stream(), other.stream()).toList()));
        return new UnreadQueue(
                queue, filter, new QueuePosition(position.start(), position.next(), early), repeated, gaps, rule);
    }

    public UnreadQueue withRepeated(List<Delivery.Queued> messages) {
        return new UnreadQueue(queue, filter, position, messages, gaps, rule);
    }

    public UnreadQueue withGaps(List<QueueDefinition.Gap> unbound) {
        return new UnreadQueue(queue, filter, position, repeated, unbound, rule);
    }

    LongStream repeatedAt(String broker) {
        return repeated.stream().filter(each -> each.broker().equals(broker)).mapToLong(Delivery.Queued::place);
    }

    /** No message waits before this log position. */
    public long from(String broker) {
        return repeatedAt(broker).reduce(position.next().at(broker), Math::min);
    }

    /** No message waits at or behind this log position; {@link Long#MAX_VALUE} unless the filter is unbound. */
    public long until(String broker) {
        long unbound = gaps.stream()
                .filter(gap -> gap.until() == null)
                .mapToLong(gap -> gap.from().at(broker))
                .reduce(Long.MAX_VALUE, Math::min);
        return repeatedAt(broker).map(place -> place + 1).reduce(unbound, Math::max);
    }
}
