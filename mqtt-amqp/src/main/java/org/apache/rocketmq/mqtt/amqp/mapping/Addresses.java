// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.PercentEscapes;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Converts exchanges and keys to the {@linkplain ExchangeTopics topics of exchanges} and back. */
public final class Addresses {
    public static final String TOPIC_EXCHANGE = ExchangeTopics.OF_DEVICES;

    private static final String QUEUES = ExchangeTopics.below("", "") + '/';

    /** Begins a key of the default exchange that names an MQTT topic. Clients cannot declare a queue of this name. */
    private static final String REPLY_TOPIC = "amq.reply-topic.";

    private static final int MOST_JOINED = 6;

    private Addresses() {}

    /**
     * The topic of a published message.
     *
     * @throws IllegalArgumentException if the key names a topic to which clients cannot publish
     */
    public static TopicName topicOf(String exchange, String routingKey) {
        requireLocal(exchange);
        requireLocal(routingKey);
        if (exchange.equals(TOPIC_EXCHANGE)) {
            String text = namesTopic(routingKey) ? routingKey : routingKey.replace('.', '/');
            return deviceTopic(
                    TopicName.fault(text) == null
                            ? text
                            : ExchangeTopics.below(exchange, PercentEscapes.escape(text, "+#")));
        }
        if (exchange.isEmpty() && routingKey.startsWith(REPLY_TOPIC)) {
            return deviceTopic(PercentEscapes.unescape(
                    routingKey.substring(REPLY_TOPIC.length()).replace('.', '/')));
        }
        return new TopicName(ExchangeTopics.below(exchange, ExchangeTopics.levelsOf(routingKey)));
    }

    private static void requireLocal(String name) {
        String fault = Tenant.faultOfLocal(name);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
    }

    private static boolean namesTopic(String keyOfDevices) {
        return keyOfDevices.indexOf('/') >= 0;
    }

    /** Whether bindings and consumers would take the topic of a key for another key. */
    static boolean hidesKey(TopicName topic, String routingKey) {
        return !topic.isReserved()
                && (namesTopic(routingKey) || !deviceKeyOf(topic.value()).equals(routingKey));
    }

    /**
     * The condition of a binding of a direct or topic exchange.
     *
     * @param isTopicExchange whether the words {@code *} and {@code #} are wildcards
     * @throws IllegalArgumentException if the key names topics to which clients cannot subscribe
     */
    public static Binding.Condition conditionOf(String exchange, boolean isTopicExchange, String bindingKey) {
        String levels = ExchangeTopics.levelsOf(bindingKey);
        Binding.Key key = new Binding.Key(isTopicExchange ? patternOf(levels) : levels);
        if (!exchange.equals(TOPIC_EXCHANGE)) {
            return key;
        }
        boolean isFilter =
                namesTopic(bindingKey) && key.pattern().equals(levels) && TopicFilter.fault(bindingKey) == null;
        TopicFilter filter = deviceFilter(isFilter ? bindingKey : ExchangeTopics.below(exchange, key.cover()));
        return isFilter ? new Binding.Topics(filter) : key;
    }

    /** The filter that covers a {@linkplain #conditionOf condition}. */
    public static TopicFilter filterOf(String exchange, boolean isTopicExchange, String bindingKey) {
        return new Binding(exchange, null, conditionOf(exchange, isTopicExchange, bindingKey)).filter();
    }

    /**
     * Returns the filter, and wider filters that access rules are likely to name: its first levels, also joined by
     * dots. The wider ones come first.
     */
    public static List<TopicFilter> areasOf(TopicFilter filter) {
        List<String> levels = List.of(filter.value().split("/", -1));
        List<String> areas = new ArrayList<>();
        List<String> spellings = new ArrayList<>(List.of(filter.value()));
        for (int i = 1; i <= Math.min(levels.size(), MOST_JOINED) && !"+#".contains(levels.get(i - 1)); i++) {
            String joined = String.join(".", levels.subList(0, i));
            areas.add(String.join("/", levels.subList(0, i)) + "/#");
            areas.add(joined + "/#");
            spellings.add(
                    Stream.concat(Stream.of(joined), levels.stream().skip(i)).collect(Collectors.joining("/")));
        }
        return Stream.concat(areas.stream(), spellings.stream())
                .distinct()
                .map(TopicFilter::new)
                .toList();
    }

    /** The key of a topic in its exchange. It can be too long for a short string. */
    static String routingKeyOf(String topic) {
        if (ExchangeTopics.isOfDevices(topic)) {
            return deviceKeyOf(topic);
        }
        return PercentEscapes.unescape(ExchangeTopics.levelsIn(topic).replace('/', '.'));
    }

    /** The topic for a {@code reply-to}: a queue, or {@code EXCHANGE/KEY} as Spring AMQP writes it. */
    static TopicName responseTopicOf(String replyTo) {
        int slash = replyTo.indexOf('/');
        return topicOf(slash < 0 ? "" : replyTo.substring(0, slash), replyTo.substring(slash + 1));
    }

    /**
     * The key with which the default exchange leads to a topic; null if there is none. It has no {@code /}, because
     * Spring AMQP would take the text before it for an exchange.
     */
    static @Nullable String replyToOf(TopicName responseTopic) {
        if (!takesReplies(responseTopic)) {
            return null;
        }
        String topic = responseTopic.value();
        String queue = ExchangeTopics.isOfDevices(topic) ? "" : routingKeyOf(topic);
        boolean isPlainQueue = !queue.isEmpty() && queue.indexOf('/') < 0 && !queue.startsWith(REPLY_TOPIC);
        String key = isPlainQueue
                ? queue
                : REPLY_TOPIC + PercentEscapes.escape(topic, ".").replace('/', '.');
        return ShortStrings.fits(key) && Tenant.faultOfLocal(key) == null ? key : null;
    }

    /** The key with which {@code amq.topic} leads to a topic; null if there is none. */
    static @Nullable String replyKeyOf(TopicName responseTopic) {
        String topic = responseTopic.value();
        boolean hasKey = topic.indexOf('/') >= 0 || topic.indexOf('.') < 0;
        return hasKey && ShortStrings.fits(topic) && takesReplies(responseTopic) ? deviceKeyOf(topic) : null;
    }

    /** A refused answer would close the channel of the service. */
    private static boolean takesReplies(TopicName topic) {
        return Tenant.faultOfLocal(topic.value()) == null
                && SpecialTopics.faultOf(topic) == null
                && !isInOtherExchange(topic)
                && !SystemTopics.showsClients(topic.value());
    }

    private static String deviceKeyOf(String topic) {
        return topic.indexOf('.') >= 0 ? topic : topic.replace('/', '.');
    }

    static TopicName deviceTopic(String text) {
        requireLocal(text);
        TopicName topic = new TopicName(text);
        String fault = SpecialTopics.faultOf(topic);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        if (isInOtherExchange(topic)) {
            throw otherExchange();
        }
        return topic;
    }

    /** The topics of queues are exempt: they are the Response Topics of services. */
    private static boolean isInOtherExchange(TopicName topic) {
        String target = DelayedTopic.targetOf(topic).value();
        return !ExchangeTopics.isOfDevices(target) && !target.startsWith(QUEUES);
    }

    private static TopicFilter deviceFilter(String text) {
        TopicFilter filter = new TopicFilter(text);
        if (!ExchangeTopics.isOfDevices(text)) {
            throw otherExchange();
        }
        String fault = filter.isShared() || ReplayFilter.isOne(text)
                ? filter.firstLevel() + " in a binding key (expected: the filter without this prefix)"
                : SpecialTopics.faultOfSubscription(filter, null);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        return filter;
    }

    private static IllegalArgumentException otherExchange() {
        return new IllegalArgumentException("a key below " + ExchangeTopics.ROOT
                + " belongs to another exchange (expected: the name of that exchange and its key)");
    }

    private static String patternOf(String levels) {
        return Stream.of(levels.split("/", -1))
                .map(level -> level.equals("*") ? "+" : level.equals("%23") ? "#" : level)
                .collect(Collectors.joining("/"));
    }
}
