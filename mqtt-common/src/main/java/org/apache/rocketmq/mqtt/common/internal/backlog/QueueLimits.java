// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule.Verdict;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** What the {@link BacklogLimits} mean for one light queue, also for messages whose topics are not known. Immutable. */
final class QueueLimits {

    private final FilterLimits maxAge;
    private final long nowMillis;
    /** Null unless the filter has no wildcard. */
    private final @Nullable TopicName onlyTopic;
    // No topic has a shorter or a longer maximum age.
    private final long shortestAge;
    private final long longestAge;

    private final boolean mayDisplace;
    private final FilterLimits.@Nullable Rule countOfAll;

    /** @param filter null if the queue can have any topic */
    QueueLimits(BacklogLimits limits, @Nullable TopicFilter filter, long nowMillis) {
        this.nowMillis = nowMillis;
        maxAge = limits.maxAge();
        boolean isTopic = filter != null && TopicName.fault(filter.value()) == null && !filter.hasWildcard();
        onlyTopic = isTopic && filter != null ? new TopicName(filter.value()) : null;
        shortestAge = maxAge.rules().stream()
                .filter(rule -> rule.limit() > 0 && mayLimit(maxAge, filter))
                .filter(rule -> filter == null || FilterComparison.overlap(rule.filter(), Tenant.local(filter)))
                .mapToLong(FilterLimits.Rule::limit)
                .min()
                .orElse(Long.MAX_VALUE);
        longestAge = ofAll(maxAge, filter).stream()
                .mapToLong(FilterLimits.Rule::limit)
                .max()
                .orElse(Long.MAX_VALUE);
        boolean hasLatestOnly = mayLimit(limits.latestOnly(), filter);
        mayDisplace = hasLatestOnly || mayLimit(limits.maxMessages(), filter);
        List<FilterLimits.Rule> counts = ofAll(limits.maxMessages(), filter);
        countOfAll = counts.size() == 1 && !hasLatestOnly ? counts.get(0) : null;
    }

    private static boolean mayLimit(FilterLimits limits, @Nullable TopicFilter filter) {
        return filter == null ? !limits.isEmpty() : limits.mayLimit(filter);
    }

    private static List<FilterLimits.Rule> ofAll(FilterLimits limits, @Nullable TopicFilter filter) {
        return filter == null ? List.of() : limits.ofAll(filter);
    }

    @Nullable
    TopicName topicOf(MessageRun run) {
        Message head = run.head();
        return head == null ? onlyTopic : head.topic();
    }

    Verdict testAge(String broker, MessageRun run) {
        TopicName topic = topicOf(run);
        if (topic == null) {
            return Verdict.of(
                    nowMillis - run.firstStoredAt() < shortestAge, nowMillis - run.lastStoredAt() >= longestAge);
        }
        FilterLimits.Rule age = maxAge.find(topic);
        return age == null
                ? Verdict.TAKEN
                : MessageRule.storedAfter(nowMillis - age.limit()).test(broker, run);
    }

    /** Whether newer messages can displace others. */
    boolean mayDisplace() {
        return mayDisplace;
    }

    /** Whether only the topic of a message tells which ones displace it. */
    boolean needTopics() {
        return mayDisplace && onlyTopic == null && countOfAll == null;
    }

    /** The rule of {@code backlogMaxMessages} that alone limits all topics; null if there is none. */
    FilterLimits.@Nullable Rule countOfAll() {
        return countOfAll;
    }
}
