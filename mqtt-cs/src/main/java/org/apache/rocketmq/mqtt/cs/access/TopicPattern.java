// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * A topic filter with the placeholders of a {@link Template} for parts of a level. If the names of a client do not fit,
 * they yield no filter, and the pattern does not match. Immutable.
 */
final class TopicPattern {

    /** In a pattern with NUL for each placeholder. */
    private static final Pattern OWN_AREA = Pattern.compile("/?+(?![^/]*/p2p/)([^/]*/)?[^/]*\0");

    final Template template;
    /** The filter of a pattern without placeholders; else null. */
    private final @Nullable TopicFilter constant;
    /** Common prefix of all topics that the pattern can match. */
    private final String prefix;
    /** Matches every topic that the pattern matches for any client. */
    private final TopicFilter widest;

    /** Whether a placeholder stands in the first two levels, and the second is not {@code p2p}. */
    private final boolean isOwnArea;

    private TopicPattern(Template template) {
        String first = template.beginning();
        this.template = template;
        this.constant = template.placeholders().isEmpty() ? new TopicFilter(first) : null;
        int wildcard = first.indexOf('+');
        this.prefix = wildcard < 0 ? first : first.substring(0, wildcard);
        this.widest =
                constant == null ? new TopicFilter(first.substring(0, first.lastIndexOf('/') + 1) + '#') : constant;
        this.isOwnArea =
                OWN_AREA.matcher(String.join("\0", template.literals())).lookingAt();
    }

    /** @throws IllegalArgumentException if it is not a valid topic filter */
    static TopicPattern parse(String text) {
        Template template = Template.parse(text);
        String fault = TopicFilter.fault(String.join("x", template.literals()));
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        return new TopicPattern(template);
    }

    /** Returns the filter for a client; null if its names yield none. */
    @Nullable
    TopicFilter filterFor(Person person) {
        if (constant != null) {
            return constant;
        }
        String text = template.textFor(person);
        try {
            return text == null ? null : new TopicFilter(text);
        } catch (IllegalArgumentException e) {
            return null; // too long, or contains a control character
        }
    }

    /**
     * What each level of a matching topic must be. Null stands for {@code #}.
     *
     * @param isWidest for clients whose names yield no filter, see {@link #mayMatch}
     */
    List<@Nullable NamePattern> levels(boolean isWidest) {
        String text = isWidest ? widest.value() : String.join("+", template.literals());
        List<@Nullable NamePattern> levels = new ArrayList<>();
        for (String level : text.split("/", -1)) {
            int open = level.indexOf('+');
            levels.add(
                    level.equals("#") ? null : new NamePattern(open < 0 ? level : level.substring(0, open), open >= 0));
        }
        return levels;
    }

    boolean matches(Person person, TopicName topic) {
        if (constant != null) {
            return constant.matches(topic);
        }
        if (!topic.value().startsWith(prefix)) {
            return false; // avoids building the filter for most topics
        }
        TopicFilter filter = filterFor(person);
        return filter != null && filter.matches(topic) && !(isOwnArea && addressesAnother(person, topic));
    }

    /**
     * {@code %u/#} and {@code site/%c/#} confine a client to its own topics. With the topic {@code alice/p2p/car-7}, or
     * with the client id {@code p2p}, they would let it send commands to any device.
     */
    private static boolean addressesAnother(Person person, TopicName topic) {
        ClientId addressee = topic.addressee();
        return addressee != null && !addressee.equals(person.client());
    }

    /**
     * Like {@link #matches}, for rules that deny: if the client's names yield no filter, {@link #widest} decides.
     * Otherwise a client could choose a name to evade the rule.
     */
    boolean mayMatch(Person person, TopicName topic) {
        return filterOrWidest(person).matches(topic);
    }

    TopicFilter filterOrWidest(Person person) {
        TopicFilter filter = filterFor(person);
        return filter == null ? widest : filter;
    }

    /** Whether the pattern matches every topic that the filter matches. */
    boolean covers(Person person, TopicFilter requested) {
        TopicFilter filter = filterFor(person);
        return filter != null && FilterComparison.covers(filter, requested);
    }

    /** Whether the pattern matches any topic that the filter matches. For rules that deny, see {@link #mayMatch}. */
    boolean overlaps(Person person, TopicFilter requested) {
        return FilterComparison.overlap(filterOrWidest(person), requested);
    }
}
