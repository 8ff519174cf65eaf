// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import org.apache.rocketmq.mqtt.common.internal.queue.BindingGraph;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutingNote;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Tells a count which entries of its light queues are messages of a named queue. Immutable. */
public final class QueueBacklog {

    private final QueueDefinition definition;
    private final BindingGraph ways;
    private final boolean isPlain;
    private final MessageRule lifetime;

    public QueueBacklog(QueueDefinition definition, long nowMillis) {
        this.definition = definition;
        ways = new BindingGraph(definition.allPeriods());
        isPlain = definition.isPlain();
        long millis = definition.settings().messageTtlMillis();
        boolean isEndless = millis == 0 && !definition.settings().policy().hasZeroTtl();
        lifetime = isEndless ? MessageRule.ALL : MessageRule.storedAfter(nowMillis - millis);
    }

    /** The light queue without a filter has the dead letters that an operator sends again. */
    public UnreadQueue narrow(UnreadQueue all) {
        TopicFilter filter = all.filter();
        return all.withGaps(definition.gaps().stream()
                        .filter(gap -> gap.filter().equals(filter))
                        .toList())
                .and(lifetime)
                .and(filter == null ? MessageRule.taking(head -> !namesQueue(head.topic())) : this::testBindings);
    }

    private Verdict testBindings(String broker, MessageRun run) {
        Message head = run.head();
        if (isPlain && run.isOrdinary()) {
            return Verdict.TAKEN;
        } else if (head == null) {
            return Verdict.OPEN;
        }
        // The queue takes none of its own dead letters.
        boolean mayBeOwn =
                MessageRun.isDeadLetter(head) && definition.settings().policy().deadLetters() != null;
        return ways.test(head, RoutingNote.of(head), broker, run.firstPosition(), this::hasFilterFor)
                .and(mayBeOwn ? Verdict.DOUBTFUL : Verdict.TAKEN);
    }

    private boolean hasFilterFor(TopicName topic) {
        return definition.filters().stream().anyMatch(filter -> filter.matches(topic));
    }

    private static boolean namesQueue(TopicName topic) {
        ClientId addressee = topic.addressee();
        return addressee != null && QueueIds.isSession(addressee);
    }
}
