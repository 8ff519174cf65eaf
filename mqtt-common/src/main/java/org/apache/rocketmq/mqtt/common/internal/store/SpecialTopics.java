// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Finds topics and filters that mean something special to EMQX or ApsaraMQ for MQTT, but not in this way to the gateway.
 * As ordinary topics they would seem to work, and {@code $SYS/uploadToken} would show credentials to subscribers.
 * The methods take names of any tenant.
 */
public final class SpecialTopics {
    /** Devices answer requests of the REST API below this topic. Only gateways subscribe to it. */
    public static final String API_ANSWERS = TopicName.REPLY_PREFIX + "$api/";

    public static final TopicFilter ALL_API_ANSWERS = new TopicFilter(API_ANSWERS + "+");

    /** Filters that reach AMQP queues with generated names. All users of such queues have the same right to them. */
    private static final Pattern PRIVATE_QUEUES =
            Pattern.compile("\\$amqp/(#|(amq\\.default|\\+)/(#|(amq|\\+)/(#|(gen|\\+)/)))");

    private static final String TOKENS = "a JWT as the password";

    /** What users can do instead, by the first levels. */
    private static final Map<String, String> MISSING = Map.ofEntries(
            Map.entry("$exclusive", "a shared subscription, $share/NAME/FILTER"),
            Map.entry("$q", "a shared subscription, $share/NAME/FILTER"),
            Map.entry("$events", "$SYS/brokers/#, with a rule that allows it"),
            Map.entry("$file", "ordinary messages"),
            Map.entry("$file-async", "ordinary messages"),
            Map.entry("$file-response", "ordinary messages"),
            Map.entry("$LINK", "a bridge"),
            Map.entry("$SYS/uploadToken", TOKENS),
            Map.entry("$SYS/tokenExpireNotice", TOKENS),
            Map.entry("$SYS/tokenInvalidNotice", TOKENS),
            Map.entry("$SYS/getOfflineMsg", "a persistent session, which gets its messages unasked"));

    private SpecialTopics() {}

    /** {@link #ALL_API_ANSWERS} in a tenant. */
    public static TopicFilter apiAnswersOf(Tenant tenant) {
        return tenant.qualify(ALL_API_ANSWERS);
    }

    public static boolean isApiAnswer(TopicName topic) {
        return Tenant.localStartsWith(topic.value(), API_ANSWERS);
    }

    /** Like the next method, but accepts any time in a delayed topic. */
    public static @Nullable String faultOf(TopicName topic) {
        DelayedTopic delayed = DelayedTopic.parse(topic);
        return faultOf(
                topic, delayed == null ? () -> Instant.EPOCH : () -> Instant.ofEpochMilli(delayed.dueAtMillis(0)));
    }

    /** Why nobody may publish to a topic; null if it is in order. Cheap for topics without {@code $}. */
    public static @Nullable String faultOf(TopicName topic, InstantSource clock) {
        String fault = Tenant.faultOfQualified(topic);
        return fault != null ? fault : faultOfLocal(Tenant.local(topic), clock);
    }

    private static @Nullable String faultOfLocal(TopicName topic, InstantSource clock) {
        if (!topic.isReserved()) {
            return null;
        }
        if (DelayedTopic.isOne(topic)) {
            String fault = DelayedTopic.fault(topic, clock.millis());
            return fault != null ? fault : faultOfLocal(DelayedTopic.targetOf(topic), clock);
        }
        return ReplayFilter.isOne(topic.value())
                ? topic.firstLevel() + "/ is for subscriptions (expected: the topic without it)"
                : missing(topic.value());
    }

    /**
     * Why nobody may subscribe to a filter; null if it is in order.
     *
     * @param offset see {@link ReplayFilter#fault}
     */
    public static @Nullable String faultOfSubscription(TopicFilter filter, @Nullable String offset) {
        String fault = Tenant.faultOfQualified(filter);
        return fault != null ? fault : faultOfLocal(Tenant.local(filter), offset);
    }

    /** Also refuses a filter of another tenant, which an operator can name, or a session from before tenants has stored. */
    public static @Nullable String faultOfSubscription(ClientId client, TopicFilter filter, @Nullable String offset) {
        String fault = faultOfSubscription(filter, offset);
        return fault != null || Tenant.of(filter).equals(Tenant.of(client))
                ? fault
                : "a filter of another tenant (expected: one of the client's tenant)";
    }

    private static @Nullable String faultOfLocal(TopicFilter filter, @Nullable String offset) {
        TopicFilter topics = filter.withoutGroup();
        if (topics == null) {
            return "not a shared subscription (expected: $share/NAME/FILTER or $queue/FILTER)";
        }
        return ReplayFilter.isOne(filter.value()) ? ReplayFilter.fault(filter, offset) : faultOf(topics);
    }

    private static @Nullable String faultOf(TopicFilter filter) {
        String text = filter.value();
        if (text.charAt(0) != '$') {
            return null;
        } else if (text.startsWith(DelayedTopic.PREFIX)) {
            return DelayedTopic.PREFIX + " is for publishers (expected: the filter without it)";
        } else if (ReplayFilter.isOne(text)) {
            return filter.firstLevel() + "/ begins a replay (expected: a subscription of one client)";
        } else if (DottedFilters.isOne(filter) || QueueDefinition.isPseudoFilter(filter)) {
            return filter.firstLevel() + "/ is for AMQP queues (expected: another filter)";
        } else if (PRIVATE_QUEUES.matcher(text).lookingAt()) {
            return "AMQP queues with generated names are private (expected: a filter outside"
                    + " $amqp/amq.default/amq/gen/)";
        }
        return text.startsWith(API_ANSWERS)
                ? API_ANSWERS + " is for gateways (expected: another filter)"
                : missing(text);
    }

    private static @Nullable String missing(String text) {
        for (Map.Entry<String, String> each : MISSING.entrySet()) {
            int end = each.getKey().length();
            if (text.startsWith(each.getKey()) && (text.length() == end || text.charAt(end) == '/')) {
                return each.getKey() + " is not supported (expected: " + each.getValue() + ")";
            }
        }
        return null;
    }

    /**
     * Whether a subscription can leave out the topics that its client may not read. A group would lose these messages,
     * and replays and the events of clients need rules of their own.
     */
    public static boolean canBePartial(TopicFilter filter) {
        return filter.hasWildcard()
                && !filter.isShared()
                && !ReplayFilter.isOne(filter.value())
                && !SystemTopics.showsClients(filter.value());
    }
}
