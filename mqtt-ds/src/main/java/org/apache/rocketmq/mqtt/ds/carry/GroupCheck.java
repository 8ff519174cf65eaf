// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueBacklog;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;

/** Tells whether a shared group, an AMQP queue or a forward has an old backlog. These get no copies. No state. */
record GroupCheck(CarryContext context, Retention retention) {
    /** Begin the ids of their sessions. */
    static final List<String> PREFIXES = List.of(TopicFilter.SHARED, TopicFilter.SHARED_IN_ORDER);

    /** The name that operators know. */
    static String nameOf(ClientId session) {
        String queue = QueueIds.nameOf(session);
        return queue == null ? session.value() : "queue " + queue;
    }

    CompletionStage<Boolean> hasOldBacklog(ClientDirectory.Found session) {
        long now = context.host().millis();
        boolean isQueue = QueueIds.isSession(session.entry().client());
        long endsAt = isQueue ? 0 : session.entry().expiresAtMillis();
        boolean isAway = session.entry().node() == null;
        SessionState state = session.state();
        QueueDefinition definition = isQueue ? QueueDefinition.of(state) : null;
        UnaryOperator<UnreadQueue> narrow = definition != null
                ? new QueueBacklog(definition, now)::narrow
                : all -> isAway ? all.and(MessageRule.whileAway(Qos.EXACTLY_ONCE)) : all;
        Map<QueueName, TopicFilter> filters = new HashMap<>();
        state.subscriptions().keySet().forEach(filter -> filters.put(LmqNames.of(filter), filter));
        List<UnreadQueue> unread = new ArrayList<>();
        state.positions().forEach((queue, next) -> {
            TopicFilter filter = filters.get(queue);
            if (filter == null ? LmqNames.isOfClient(queue.value()) : !QueueDefinition.isPseudoFilter(filter)) {
                unread.add(narrow.apply(
                        UnreadQueue.of(queue, filter, new QueuePosition(null, next, state.sentAhead(queue)))
                                .withRepeated(inFlight(state, queue))));
            }
        });
        return context.counter()
                .count(new BacklogQuery(unread, context.limits().get(), isAway, now), BacklogCounter.Effort.STORED)
                .thenApply(count -> count.oldestAtMillis() != 0
                        && retention.isOld(count.oldestAtMillis(), now)
                        && retention.deletesBefore(count.oldestAtMillis(), endsAt));
    }

    private static List<Delivery.Queued> inFlight(SessionState state, QueueName queue) {
        return state.inflight().stream()
                .filter(each -> !each.released())
                .flatMap(each -> each.source() instanceof Delivery.Queued queued
                                && queued.queue().equals(queue)
                        ? Stream.of(queued)
                        : Stream.empty())
                .toList();
    }
}
