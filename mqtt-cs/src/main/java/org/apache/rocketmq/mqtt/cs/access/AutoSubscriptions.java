// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** The subscriptions that every client of the default tenant gets when it connects, with the placeholders of access rules. Immutable. */
public final class AutoSubscriptions {
    public static final AutoSubscriptions NONE = new AutoSubscriptions(List.of());
    private static final Pattern WITH_QOS = Pattern.compile("(.+):([0-9])");

    private final List<Entry> entries;

    private record Entry(TopicPattern filter, Qos qos) {}

    private AutoSubscriptions(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * @param texts each {@code FILTER} or {@code FILTER:QOS}; also with EMQX's placeholders
     * @throws IllegalArgumentException with the fault
     */
    public static AutoSubscriptions parse(List<String> texts) {
        return new AutoSubscriptions(
                texts.stream().map(AutoSubscriptions::entryOf).toList());
    }

    private static Entry entryOf(String text) {
        Matcher parts = WITH_QOS.matcher(text);
        String filter = (parts.matches() ? parts.group(1) : text)
                .replace("${clientid}", "%c")
                .replace("${username}", "%u");
        if (filter.contains("${")) {
            throw new IllegalArgumentException(text + " (expected: no other placeholders than %c and %u)");
        }
        Entry entry = new Entry(
                TopicPattern.parse(filter),
                parts.matches() ? Qos.of(Integer.parseInt(parts.group(2))) : Qos.AT_LEAST_ONCE);
        String fault = SpecialTopics.faultOfSubscription(
                Objects.requireNonNull(entry.filter.filterFor(new Person(new ClientId("c"), "u", ""))), null);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        return entry;
    }

    /** Leaves out filters for which the client has no name, or one with a slash or a wildcard. */
    public List<Subscription> of(Person person) {
        List<Subscription> subscriptions = new ArrayList<>(entries.size());
        if (!person.tenant().isDefault()) {
            return subscriptions;
        }
        for (Entry entry : entries) {
            TopicFilter filter = entry.filter.filterFor(person);
            if (filter != null) {
                subscriptions.add(new Subscription(filter, entry.qos));
            }
        }
        return subscriptions;
    }
}
