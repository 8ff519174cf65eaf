// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupHandover;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes what the stored session of a shared subscription has beside its filter. The order and the flags are
 * stored as subscriptions that match no topic. A group publishes nothing, so its handover is stored as the key of a
 * published message. Only this class knows that.
 */
record GroupFields(LightQueues queues) {
    private static final String ORDER = "$order/";
    private static final int HANDOVER = 1;

    private static final Codec<GroupHandover> HANDOVER_FORMAT = Codec.record(
            GroupHandover.class,
            Codec.map(Codec.I64, Codec.I64),
            DeliveryMemory.ABSENCE,
            Codec.U16.list(),
            Codec.U16.list());

    enum Flag {
        /** The session of a member was stored at some time. */
        HAD_STORED_MEMBER("$stored-member"),
        /** The last connected member has left, and empty groups end. */
        WITHOUT_CONNECTED_MEMBER("$no-connected-member");

        private final String stored;

        Flag(String stored) {
            this.stored = stored;
        }

        boolean isIn(SessionState state) {
            return state.subscriptions().containsKey(new TopicFilter(stored));
        }
    }

    SessionChange set(Flag flag, boolean isSet) {
        return pseudoFilter(new TopicFilter(flag.stored), isSet);
    }

    static OrderBy orderIn(SessionState state) {
        return state.subscriptions().keySet().stream()
                .map(TopicFilter::value)
                .filter(each -> each.startsWith(ORDER))
                .findFirst()
                .map(each -> new OrderBy(URLDecoder.decode(each.substring(ORDER.length()), StandardCharsets.UTF_8)))
                .orElse(OrderBy.NONE);
    }

    SessionChange set(OrderBy order, boolean isSet) {
        return pseudoFilter(
                new TopicFilter(ORDER
                        + URLEncoder.encode(order.name(), StandardCharsets.UTF_8)
                                .replace("+", "%20")),
                isSet);
    }

    static @Nullable GroupHandover handoverIn(SessionState state) {
        String text = state.received().get(HANDOVER);
        return text == null ? null : HANDOVER_FORMAT.decode(Base64.getDecoder().decode(text));
    }

    static SessionChange setHandover(@Nullable GroupHandover handover) {
        return handover == null
                ? new SessionChange.Forgotten(HANDOVER)
                : new SessionChange.Received(
                        HANDOVER, Base64.getEncoder().encodeToString(HANDOVER_FORMAT.encode(handover)));
    }

    /** Also for the pseudo filters of a {@link QueueDefinition}. */
    SessionChange pseudoFilter(TopicFilter filter, boolean isSet) {
        QueueName queue = queues.queueOf(filter);
        return isSet
                ? new SessionChange.Subscribed(filter, Qos.AT_MOST_ONCE, queue, StartPoint.EARLIEST)
                : new SessionChange.Unsubscribed(filter, queue);
    }
}
