// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import org.apache.rocketmq.mqtt.common.internal.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.SpecialTopics;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Converts exchanges and keys to MQTT topics and back. The exchange {@code amq.topic} has the topics of devices. Each
 * other exchange has the topics {@code $amqp/EXCHANGE/KEY}, with a level for each word of the key.
 */
public final class Addresses {

    public static final String TOPIC_EXCHANGE = "amq.topic";

    private static final String ROOT = "$amqp/";
    private static final String DEFAULT_LEVEL = "amq.default";
    private static final String QUEUES = ROOT + DEFAULT_LEVEL + '/';
    private static final String SPECIAL_IN_TOPICS = "/+#";

    /** Begins a key of the default exchange that names an MQTT topic. Clients cannot declare a queue of this name. */
    private static final String REPLY_TOPIC = "amq.reply-topic.";

    private Addresses() {}

    /**
     * The topic of a published message.
     *
     * @throws IllegalArgumentException if MQTT cannot express the key
     */
    public static TopicName topicOf(String exchange, String routingKey) {
        if (exchange.equals(TOPIC_EXCHANGE)) {
            return deviceTopic(routingKey.indexOf('/') >= 0 ? routingKey : routingKey.replace('.', '/'));
        }
        if (exchange.isEmpty() && routingKey.startsWith(REPLY_TOPIC)) {
            return deviceTopic(PercentEscapes.unescape(
                    routingKey.substring(REPLY_TOPIC.length()).replace('.', '/')));
        }
        return new TopicName(below(exchange, levelsOf(routingKey)));
    }

    /**
     * The filter of a binding.
     *
     * @param isTopicExchange whether the words {@code *} and {@code #} are wildcards
     * @throws IllegalArgumentException if MQTT cannot express the key
     */
    public static TopicFilter filterOf(String exchange, boolean isTopicExchange, String bindingKey) {
        if (exchange.equals(TOPIC_EXCHANGE)) {
            return deviceFilter(bindingKey.indexOf('/') >= 0 ? bindingKey : patternOf(bindingKey, false));
        }
        return new TopicFilter(below(exchange, isTopicExchange ? patternOf(bindingKey, true) : levelsOf(bindingKey)));
    }

    /** The exchange of a filter from {@link #filterOf}; empty for the default exchange. */
    public static String exchangeOf(TopicFilter binding) {
        return exchangeOf(binding.value());
    }

    static String exchangeOf(String topic) {
        if (isOfDevices(topic)) {
            return TOPIC_EXCHANGE;
        }
        int end = topic.indexOf('/', ROOT.length());
        String level = topic.substring(ROOT.length(), end < 0 ? topic.length() : end);
        return level.equals(DEFAULT_LEVEL) ? "" : PercentEscapes.unescape(level);
    }

    /** Whether a topic or filter belongs to {@code amq.topic}. */
    public static boolean isOfDevices(String topic) {
        return !topic.startsWith(ROOT);
    }

    /** The key of a topic in its exchange. It can be too long for a short string. */
    static String routingKeyOf(String topic) {
        if (isOfDevices(topic)) {
            return deviceKeyOf(topic);
        }
        int slash = topic.indexOf('/', ROOT.length());
        return slash < 0
                ? ""
                : PercentEscapes.unescape(topic.substring(slash + 1).replace('/', '.'));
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
        String queue = isOfDevices(topic) ? "" : routingKeyOf(topic);
        boolean isPlainQueue = !queue.isEmpty() && queue.indexOf('/') < 0 && !queue.startsWith(REPLY_TOPIC);
        String key = isPlainQueue
                ? queue
                : REPLY_TOPIC + PercentEscapes.escape(topic, ".").replace('/', '.');
        return ShortStrings.fits(key) ? key : null;
    }

    /** The key with which {@code amq.topic} leads to a topic; null if there is none. */
    static @Nullable String replyKeyOf(TopicName responseTopic) {
        String topic = responseTopic.value();
        boolean hasKey = topic.indexOf('/') >= 0 || topic.indexOf('.') < 0;
        return hasKey && ShortStrings.fits(topic) && takesReplies(responseTopic) ? deviceKeyOf(topic) : null;
    }

    /** A refused answer would close the channel of the service. */
    private static boolean takesReplies(TopicName topic) {
        return SpecialTopics.faultOf(topic) == null
                && !isInOtherExchange(topic)
                && !SystemTopics.showsClients(topic.value());
    }

    private static String deviceKeyOf(String topic) {
        return topic.indexOf('.') >= 0 ? topic : topic.replace('/', '.');
    }

    static TopicName deviceTopic(String text) {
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
        return !isOfDevices(target) && !target.startsWith(QUEUES);
    }

    private static TopicFilter deviceFilter(String text) {
        TopicFilter filter = new TopicFilter(text);
        if (!isOfDevices(text)) {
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
        return new IllegalArgumentException("a key below " + ROOT
                + " belongs to another exchange (expected: the name of that exchange and its key)");
    }

    /** An empty key has no words, and so no level: {@code #} matches it, and {@code *} does not. */
    private static String below(String exchange, String levels) {
        String level = switch (exchange) {
            case "" -> DEFAULT_LEVEL;
            case DEFAULT_LEVEL -> "amq%2Edefault";
            case "p2p" -> "p%32p"; // otherwise the key would address a client
            default -> PercentEscapes.escape(exchange, SPECIAL_IN_TOPICS);
        };
        return levels.isEmpty() ? ROOT + level : ROOT + level + '/' + levels;
    }

    private static String levelsOf(String key) {
        return PercentEscapes.escape(key, SPECIAL_IN_TOPICS).replace('.', '/');
    }

    private static String patternOf(String bindingKey, boolean escapes) {
        String[] words = bindingKey.split("\\.", -1);
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (word.equals("*")) {
                words[i] = "+";
            } else if (word.equals("#")) {
                if (i < words.length - 1) {
                    throw new IllegalArgumentException(
                            "# before the last word of a binding key (expected: * for each word, or # at the end)");
                }
            } else if (escapes) {
                words[i] = levelsOf(word);
            } else if (word.equals("+")) {
                throw new IllegalArgumentException("+ in a binding key (expected: *, or an MQTT filter with /)");
            }
        }
        return String.join("/", words);
    }
}
