// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Which messages of its light queues a forward sends. After a change, its session also reads the queues of former filters,
 * and the present filters choose among their messages. Immutable.
 */
public record ForwardContent(Forward forward) {

    /** Whether the queue of a present or former filter can have messages for the forward. */
    public boolean reads(TopicFilter source) {
        return forward.filters().stream().anyMatch(filter -> FilterComparison.overlap(filter, source));
    }

    /** Whether one present filter matches all topics of a present or former filter. */
    public boolean covers(TopicFilter source) {
        return forward.filters().stream().anyMatch(filter -> FilterComparison.covers(filter, source));
    }

    /**
     * Chooses among the messages of a queue, without their payloads.
     *
     * @param source the filter of the queue; null for the direct queue of the session, which has the dead letters that an
     *     operator sends again. Any publisher can address it
     */
    public Predicate<Message> choiceIn(@Nullable TopicFilter source) {
        if (source == null) {
            return message -> isInbound(message) || matches(message);
        }
        return covers(source) ? this::mayCross : message -> matches(message) && mayCross(message);
    }

    /** The same for a count. */
    public MessageRule ruleIn(@Nullable TopicFilter source) {
        MessageRule byHead = MessageRule.taking(choiceIn(source));
        if (source == null || !covers(source)) {
            return byHead;
        }
        return forward.bridge() == null
                ? MessageRule.ALL
                : (broker, run) -> run.isOrdinary() ? MessageRule.Verdict.TAKEN : byHead.test(broker, run);
    }

    /** Whether a present filter matches the topic. */
    public boolean matches(Message message) {
        return forward.filters().stream().anyMatch(filter -> filter.matches(message.topic()));
    }

    /** Whether this bridge has brought the message. */
    public boolean isInbound(Message message) {
        return Forward.sessionOf(forward.name()).equals(message.publisher());
    }

    /** Whether a message of the filters may leave. None returns over the bridge that it has crossed before. */
    public boolean mayCross(Message message) {
        Bridge bridge = forward.bridge();
        ClientId publisher = message.publisher();
        return bridge == null
                || publisher == null
                || !Forward.isSession(publisher)
                || (bridge.relays() && !isInbound(message) && !bridge.hasMarked(message));
    }
}
