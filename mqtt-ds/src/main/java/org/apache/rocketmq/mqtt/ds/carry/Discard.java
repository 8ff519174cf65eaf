// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;

/** Why a message of a backlog gets no copy.  */
enum Discard {
    QOS0_WHILE_AWAY,
    MESSAGE_EXPIRED,
    BACKLOG_MAX_AGE,
    BACKLOG_MAX_MESSAGES,
    BACKLOG_LATEST_ONLY,
    EXPIRED_AT_BROKER,

    /** An earlier copy has made room for a message that goes before it. */
    CARRIED_DISPLACED;

    Meters.Counter counter(Meters meters) {
        return switch (this) {
            case QOS0_WHILE_AWAY -> meters.discard("qos0_while_away");
            case MESSAGE_EXPIRED -> meters.discard("message_expired");
            case BACKLOG_MAX_AGE -> meters.discard("backlog_max_age");
            case BACKLOG_MAX_MESSAGES -> meters.discard("backlog_max_messages");
            case BACKLOG_LATEST_ONLY -> meters.discard("backlog_latest_only");
            case EXPIRED_AT_BROKER -> meters.discard("expired_at_broker");
            case CARRIED_DISPLACED -> meters.discard("carried_displaced");
        };
    }

    /** Removes the messages of one subscription that newer ones displace, by the limits for backlogs. */
    static void trim(List<Waiting> inOrder, BacklogLimits limits, Consumer<Discard> onRemoved) {
        Set<TopicName> topics = new HashSet<>();
        Map<FilterLimits.Rule, Long> newer = new HashMap<>();
        for (Iterator<Waiting> all = inOrder.reversed().iterator(); all.hasNext(); ) {
            TopicName topic = all.next().stored().message().topic();
            boolean isLatestOnly = limits.latestOnly().find(topic) != null;
            FilterLimits.Rule most = limits.maxMessages().find(topic);
            if (isLatestOnly ? !topics.add(topic) : most != null && newer.merge(most, 1L, Long::sum) > most.limit()) {
                all.remove();
                onRemoved.accept(isLatestOnly ? BACKLOG_LATEST_ONLY : BACKLOG_MAX_MESSAGES);
            }
        }
    }
}
