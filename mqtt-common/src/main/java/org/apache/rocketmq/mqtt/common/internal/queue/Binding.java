// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A way from an exchange to a queue or to another exchange, and the condition for messages to take it. A queue reads a
 * {@linkplain #filter filter} that covers the condition, and checks the rest itself. Its names and filters are local: the tenant is that of the queue. See ADR 044.
 *
 * @param destination an exchange; null for the queue that has the binding
 * @param label tells bindings with the same condition apart, such as those of a fanout exchange with different keys
 * @param isChanging whether it is being added or removed: its queue follows it, but publishers do not count on it
 */
public record Binding(
        String source, @Nullable String destination, Condition condition, String label, boolean isChanging) {

    private static final Codec<TopicFilter> FILTER = Codec.TEXT.as(TopicFilter::new, TopicFilter::value);

    public static final Codec<Binding> FORMAT = Codec.versions(
            "binding",
            List.of(Codec.record(
                    Binding.class,
                    Codec.TEXT,
                    Codec.TEXT.optional(),
                    new Union<Condition>("condition")
                            .add(1, Key.class, Codec.TEXT, FILTER.list())
                            .add(2, Topics.class, FILTER)
                            .add(3, Headers.class, Codec.FLAG, Codec.map(Codec.TEXT, Codec.TEXT))
                            .add(4, Unrouted.class)
                            .codec(),
                    Codec.TEXT,
                    Codec.FLAG)));

    public sealed interface Condition {}

    /**
     * @param pattern see {@link ExchangeTopics}
     * @param readable unless empty, the only topics that count: the words of a pattern of {@code amq.topic} can match
     *     topics that its author may not read
     */
    public record Key(String pattern, List<TopicFilter> readable) implements Condition {
        public static final Key ANY = new Key("#");

        public Key(String pattern) {
            this(pattern, List.of());
        }

        private boolean matches(RoutedMessage message) {
            if (message.isOfDevices() && message.topics().stream().noneMatch(this::counts)) {
                return false;
            }
            for (String levels : message.keys()) {
                if (ExchangeTopics.matches(pattern, levels)) {
                    return true;
                }
            }
            return false;
        }

        private Key or(Key other) {
            return readable.isEmpty() || other.readable.isEmpty()
                    ? new Key(pattern)
                    : new Key(
                            pattern,
                            Stream.concat(other.readable.stream(), readable.stream())
                                    .distinct()
                                    .toList());
        }

        private boolean counts(TopicName topic) {
            return (!topic.isReserved() || pattern.startsWith("$")) // [MQTT-4.7.2-1]
                    && (readable.isEmpty() || readable.stream().anyMatch(each -> each.matches(topic)));
        }

        /** The pattern up to its first {@code #}, which MQTT can express. */
        public String cover() {
            int hash = pattern.indexOf('#');
            return hash < 0 ? pattern : pattern.substring(0, hash + 1);
        }
    }

    /** An MQTT filter as a key of {@code amq.topic}. */
    public record Topics(TopicFilter filter) implements Condition {}

    /** @param values each begins with a letter for its type; an empty one stands for any value */
    public record Headers(boolean needsAll, Map<String, String> values) implements Condition {
        private boolean matches(RoutedMessage message) {
            Predicate<Map.Entry<String, String>> isPresent = each -> {
                String value = message.header(each.getKey());
                return value != null && (each.getValue().isEmpty() || value.equals(each.getValue()));
            };
            return needsAll
                    ? values.entrySet().stream().allMatch(isPresent)
                    : values.entrySet().stream().anyMatch(isPresent);
        }
    }

    /** The way to an alternate exchange. */
    public record Unrouted() implements Condition {}

    public Binding(String source, @Nullable String destination, Condition condition) {
        this(source, destination, condition, "", false);
    }

    /** The binding of a queue that takes exactly the messages of a filter. */
    public static Binding of(TopicFilter filter) {
        TopicFilter local = Tenant.local(filter);
        String text = local.value();
        return new Binding(
                ExchangeTopics.exchangeOf(text),
                null,
                ExchangeTopics.isOfDevices(text) ? new Topics(local) : new Key(ExchangeTopics.levelsIn(text)));
    }

    public boolean isOfQueue() {
        return destination == null;
    }

    public boolean isAlternate() {
        return condition instanceof Unrouted;
    }

    /** Whether the gateways of publishers must know it, for returns and for alternate exchanges. */
    public boolean mattersToPublishers() {
        return !source.isEmpty() && !source.equals(ExchangeTopics.OF_DEVICES);
    }

    public Binding with(Condition other) {
        return new Binding(source, destination, other, label, isChanging);
    }

    /** Binding again takes no topics away from an equal binding: that needs the right to unbind. */
    public Binding widenedBy(List<Binding> present) {
        for (Binding each : present) {
            if (isSameAs(each) && condition instanceof Key key && each.condition instanceof Key before) {
                return with(key.or(before));
            }
        }
        return this;
    }

    public Binding changing(boolean changes) {
        return new Binding(source, destination, condition, label, changes);
    }

    /** Whether a client would name both with the same exchanges, key and arguments. */
    public boolean isSameAs(Binding other) {
        return source.equals(other.source)
                && Objects.equals(destination, other.destination)
                && label.equals(other.label)
                && hasKeyOf(other);
    }

    private boolean hasKeyOf(Binding other) {
        if (condition instanceof Key key && other.condition instanceof Key otherKey) {
            return key.pattern.equals(otherKey.pattern);
        }
        return condition.equals(other.condition) || (isExact() && other.isExact() && filter().equals(other.filter()));
    }

    /** The gateway of the publisher has decided whether a message takes the alternate exchange or the bindings. */
    public boolean matches(RoutedMessage message) {
        if (message.isUnroutedIn(source)) {
            return isAlternate();
        }
        return switch (condition) {
            case Key key -> key.matches(message);
            case Topics topics -> message.topics().stream().anyMatch(topics.filter::matches);
            case Headers headers -> headers.matches(message);
            case Unrouted _ -> false;
        };
    }

    /** The topics of the source that may take this way, apart from those of {@link DottedFilters}. */
    public TopicFilter filter() {
        return condition instanceof Topics topics
                ? topics.filter
                : new TopicFilter(ExchangeTopics.below(source, cover()));
    }

    /** The pattern that matches the keys of all messages which take this way. Not for {@link Topics}. */
    public String cover() {
        return condition instanceof Key key ? key.cover() : "#";
    }

    /** Whether all messages of {@link #filter} take this way. */
    public boolean isExact() {
        return condition instanceof Topics
                || (condition instanceof Key key && key.cover().equals(key.pattern));
    }
}
