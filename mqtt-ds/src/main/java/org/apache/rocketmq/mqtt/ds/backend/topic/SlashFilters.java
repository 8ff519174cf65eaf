// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/**
 * Lets a filter with a {@link LeadingSlash} subscribe to its parent topic, beside the default topic. Any thread.
 *
 * <p>That begins when the upgrade ends, and never depends on a key, because all gateways must agree on it. A gateway
 * that takes the topic for unsubscribed deletes its checkpoints. The next reader would go back to the start point that
 * it remembers, and repeat all commands since then.
 */
public final class SlashFilters implements RouteListener {
    private static final long POLL_MILLIS = 200;

    private final ParentTopics parents;
    private final QueueDirectory queues;
    private final SubscribedLevels levels;
    private volatile boolean hasBegun;

    public SlashFilters(ParentTopics parents, QueueDirectory queues, SubscribedLevels levels) {
        this.parents = parents;
        this.queues = queues;
        this.levels = levels;
    }

    /** To be called once, when all stored routes are known. */
    public void start(Scheduler scheduler) {
        if (queues.skipsSlash().getAsBoolean()) {
            hasBegun = true;
            queues.routes().listen(this);
        } else {
            scheduler.after(POLL_MILLIS, () -> start(scheduler));
        }
    }

    /** The further topic that a filter needs now; it can stand for all of a namespace. */
    private Optional<String> topicOf(TopicFilter filter) {
        if (!hasBegun || !LeadingSlash.isIn(filter.value())) {
            return Optional.empty();
        }
        return LeadingSlash.hasAnyFirstLevel(filter)
                ? Optional.of(allTopicsOf(filter))
                : Optional.of(parents.of(filter.value())).filter(own -> !own.equals(parents.defaultBeside(own)));
    }

    /** The same with the topic that other gateways read for the filter, if they know only its shape. */
    public List<String> topicsToStart(TopicFilter filter) {
        return topicOf(filter)
                .map(own -> queues.lookup().hasSummaries() ? List.of(own, allTopicsOf(filter)) : List.of(own))
                .orElse(List.of());
    }

    private static String allTopicsOf(TopicFilter filter) {
        return Namespaces.topicIn(Tenant.of(filter), AgreedStartPoints.ALL);
    }

    @Override
    public void added(TopicFilter filter) {
        topicOf(filter).ifPresent(levels::add);
    }

    @Override
    public void removed(TopicFilter filter) {
        topicOf(filter).ifPresent(levels::remove);
    }

    @Override
    public void joined(TopicFilter filter, String node) {
        topicOf(filter).ifPresent(levels::subscribedElsewhere);
    }
}
