// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.access.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Applies the access rules and topic limits to one connection. What the client names is local; what comes from a queue or from the
 * routing is qualified. A refusal is an {@link AmqpException}.
 */
record Access(Permissions permissions, Person person, Tenant tenant) {
    /** The topic with which the default exchange reaches a queue. The right to subscribe to it is the right to the queue. */
    static TopicFilter topicOfQueue(String queue) {
        return AmqpException.checked(() -> Addresses.filterOf("", false, queue));
    }

    void publish(Message message) {
        check(
                permissions.publish(person, message.topic(), message.qos(), message.retain()),
                "publish to",
                message.topic().value());
    }

    boolean mayPublish(TopicName local) {
        return TenantMessages.fits(tenant, local)
                && permissions.wouldPublish(person, tenant.qualify(local), Qos.AT_LEAST_ONCE, false);
    }

    /** @param allowed filters that the rules have allowed; the queue may have had others before, or have others now */
    boolean mayReceive(TopicName topic, List<TopicFilter> allowed) {
        for (TopicFilter filter : allowed) {
            if (filter.matches(topic) && !DottedFilters.isOne(filter)) {
                return true;
            }
        }
        return permissions.maySubscribe(person, new TopicFilter(topic.value()), Qos.AT_LEAST_ONCE);
    }

    /**
     * Returns false for a message that is kept from this user. The words of a binding can match topics that the rules
     * tell apart, and a refusal would let one such message of a device close the channel again and again.
     */
    boolean receive(TopicName topic, NamedQueues.Status queue) {
        readAll(queue);
        List<TopicFilter> filters = queue.definition().filters();
        if (mayReceive(topic, filters)) {
            return true;
        } else if (filters.stream().anyMatch(filter -> filter.matches(topic))) {
            return false;
        }
        readQualified(new TopicFilter(topic.value()));
        return true;
    }

    void read(TopicFilter local) {
        readQualified(tenant.qualify(local));
    }

    private void readQualified(TopicFilter filter) {
        check(permissions.subscribe(person, filter, Qos.AT_LEAST_ONCE), "subscribe to", filter.value());
    }

    void readAll(NamedQueues.Status queue) {
        queue.definition().filters().stream()
                .filter(each -> !DottedFilters.isOne(each))
                .forEach(this::readQualified);
    }

    boolean mayReadAll(List<TopicFilter> filters) {
        return filters.stream().allMatch(filter -> DottedFilters.isOne(filter) || mayRead(filter));
    }

    private boolean mayRead(TopicFilter filter) {
        return permissions.maySubscribe(person, filter, Qos.AT_LEAST_ONCE);
    }

    /** Keeps a binding of {@code amq.topic} to the topics that this user may read, because dots can be in any level. */
    Binding limited(Binding binding) {
        if (!binding.source().equals(Addresses.TOPIC_EXCHANGE)
                || !(binding.condition() instanceof Binding.Key key)
                || key.pattern().startsWith("$")
                || mayRead(tenant.qualify(new TopicFilter("#")))) {
            return binding;
        }
        List<TopicFilter> readable = new ArrayList<>();
        for (TopicFilter each : Addresses.areasOf(binding.filter())) {
            if (readable.stream().noneMatch(wider -> FilterComparison.covers(wider, each))
                    && (each.equals(binding.filter())
                            || mayRead(tenant.qualify(each)))) { // the caller checks the filter itself
                readable.add(each);
            }
        }
        return binding.with(new Binding.Key(key.pattern(), readable));
    }

    /** A link reads its source and writes to its destination. */
    void link(Binding link) {
        bind(link.filter());
        TopicFilter written =
                new TopicFilter(ExchangeTopics.below(Objects.requireNonNull(link.destination()), link.cover()));
        Stream.concat(
                        Stream.of(written),
                        permissions.rightsToCompare(person, person).stream()
                                .flatMap(named -> Stream.ofNullable(
                                        FilterComparison.intersection(Tenant.local(named.topics()), written))))
                .distinct()
                .forEach(part -> publishLocal(
                        new TopicName(part.value().replace('+', '~').replace('#', '~'))));
    }

    void publishLocal(TopicName local) {
        publish(AmqpException.checked(() -> tenant.qualify(local)), Qos.AT_LEAST_ONCE);
    }

    void publish(TopicName topic, Qos qos) {
        check(permissions.publish(person, topic, qos, false), "publish to", topic.value());
    }

    void use(String queue, QueueAction action) {
        check(
                permissions.useQueue(person, tenant.qualify(queue), action),
                action.name().toLowerCase(Locale.ROOT),
                "queue '" + queue + "'");
    }

    /** The mapping of the binding key has refused all special filters. See {@link #limited} for those with dots. */
    void bind(TopicFilter filter) {
        if (!DottedFilters.isOne(filter)) {
            read(filter);
        }
    }

    /** Publishers and consumers both declare their exchange, so either right is enough. */
    void declareExchange(String name) {
        if (!mayPublish(AmqpException.checked(() -> Addresses.topicOf(name, "")))) {
            readExchange(name);
        }
    }

    void readExchange(String name) {
        read(AmqpException.checked(() -> Addresses.filterOf(name, true, "#")));
    }

    private static void check(@Nullable Refusal refusal, String action, String topic) {
        if (refusal != null) {
            throw refusal.kind() == Refusal.Kind.NOT_AUTHORIZED
                    ? ReplyCode.ACCESS_REFUSED.because("no access rule allows this user to " + action + " " + topic)
                    : ReplyCode.PRECONDITION_FAILED.because(refusal.detail());
        }
    }
}
