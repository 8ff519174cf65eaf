// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.net.InetAddress;
import java.util.Locale;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;
import org.jspecify.annotations.Nullable;

/** A request for which the rules are searched. Used by one thread for one decision. */
abstract sealed class AccessRequest implements RuleIndex.Search {

    private static final TopicFilter ALL = new TopicFilter("#");

    final Tenant tenant;
    /** With local names. */
    final Person person;

    final Qos qos;
    /** Of a group or queue; else empty. */
    final String name;

    private final Actions action;
    private final String levels;
    private @Nullable InetAddress address;
    private boolean addressParsed;

    private AccessRequest(Tenant tenant, Person person, Actions action, String levels, Qos qos, String name) {
        this.tenant = tenant;
        this.person = tenant.isDefault() ? person : person.local();
        this.action = action;
        this.levels = levels;
        this.qos = qos;
        this.name = name;
    }

    static AccessRequest partial(Person person, TopicFilter filter, Qos qos) {
        return new Subscribe(person, Actions.PARTIAL, filter, qos, "");
    }

    static AccessRequest replay(Person person, TopicFilter filter, Qos qos) {
        return new Subscribe(person, Actions.REPLAY, filter, qos, "");
    }

    static AccessRequest join(Person person, String group, TopicFilter filter, Qos qos) {
        return new Subscribe(person, Actions.JOIN, filter, qos, group);
    }

    static AccessRequest queue(Person person, String queue, QueueAction action) {
        return new Subscribe(person, Actions.valueOf(action.name()), ALL, Qos.AT_LEAST_ONCE, queue);
    }

    /** The parameters are those of {@code Authorizer.ruleAgainst}, and of {@link Publish}. */
    static AccessRequest of(Person person, String action, String topic, Qos qos, boolean skipsSlash) {
        return switch (action) {
            case "publish", "retain", "will", "delayed" ->
                new Publish(person, new TopicName(topic), qos, action.equals("retain"), skipsSlash);
            case "reply" -> new Reply(person, new TopicName(topic), qos);
            case "partial" -> partial(person, new TopicFilter(topic), qos);
            case "replay" -> replay(person, new TopicFilter(topic), qos);
            case "join" -> {
                String[] parts =
                        (topic.startsWith(TopicFilter.QUEUE) ? TopicFilter.SHARED + topic : topic).split("/", 3);
                yield join(person, parts[1], new TopicFilter(parts[2]), qos);
            }
            case "consume", "purge", "delete" ->
                queue(person, topic, QueueAction.valueOf(action.toUpperCase(Locale.ROOT)));
            default -> new Subscribe(person, new TopicFilter(topic), qos);
        };
    }

    /** The request without its {@link LeadingSlash}, if both reach the same addressee or RocketMQ topic; else null. */
    @Nullable
    AccessRequest withoutSlash() {
        return null;
    }

    /** Whether it needs a rule with a topic, see {@link RuleAuthorizer#maySeeClients}. */
    boolean showsClients() {
        return action == Actions.SUBSCRIBE && SystemTopics.showsClients(levels);
    }

    /** The decision if no rule matches. The past of a topic may be older than the client, so a replay needs a rule. */
    boolean isAllowedWithoutRule(boolean allowByDefault) {
        return Actions.BOTH.includes(action) ? allowByDefault : action != Actions.REPLAY && action != Actions.PARTIAL;
    }

    @Override
    public final boolean isMatch(Rule rule) {
        return rule.matches(this);
    }

    @Override
    public final @Nullable String valueOf(int property) {
        return switch (property) {
            case RuleKeys.CLIENT -> person.client().value();
            case RuleKeys.USER -> person.user();
            case RuleKeys.ADDRESS -> addressDigits();
            default -> levelAt(property - RuleKeys.FIRST_LEVEL);
        };
    }

    private @Nullable String addressDigits() {
        InetAddress known = address();
        return known == null ? null : RuleKeys.digitsOf(known);
    }

    private @Nullable String levelAt(int depth) {
        int from = 0;
        for (int i = 0; i < depth; i++) {
            from = levels.indexOf('/', from) + 1;
            if (from == 0) {
                return levels.endsWith("#") ? null : RuleKeys.NO_LEVEL;
            }
        }
        int end = levels.indexOf('/', from);
        String level = levels.substring(from, end < 0 ? levels.length() : end);
        return level.equals("+") || level.equals("#") ? null : level;
    }

    boolean matchesAction(Rule rule) {
        return rule.actions().includes(action)
                // the denial of a filter hides no topic, so it would have no effect on a partial subscription
                || (action == Actions.PARTIAL
                        && rule.actions() == Actions.SUBSCRIBE
                        && !rule.allows()
                        && rule.filter() != null);
    }

    /** Whether a rule for this topic applies. To allow, it must cover the whole request; to deny, any part. */
    abstract boolean matchesTopic(TopicPattern topic, boolean allows);

    /** Whether a rule applies that is restricted to subscriptions with this very filter. */
    abstract boolean matchesFilter(TopicPattern filter, boolean allows);

    /** Whether a rule applies that is restricted to messages with, or without, the RETAIN flag. */
    abstract boolean matchesRetain(boolean retained);

    /**
     * Whether the client connects from this network. Parses the address only if a rule needs it. A client with an
     * unknown address matches the rules that deny, not those that allow.
     */
    final boolean matchesNetwork(Network network, boolean allows) {
        InetAddress known = address();
        return known == null ? !allows : network.contains(known);
    }

    private @Nullable InetAddress address() {
        if (!addressParsed) {
            addressParsed = true;
            address = Network.addressOf(person.address());
        }
        return address;
    }

    static sealed class Publish extends AccessRequest {
        private final TopicName topic;
        private final boolean retain;
        private final boolean skipsSlash;

        Publish(Person person, TopicName topic, Qos qos, boolean retain, boolean skipsSlash) {
            this(person.tenant(), person, topic, qos, retain, skipsSlash);
        }

        /**
         * @param tenant that of the person
         * @param skipsSlash whether {@code /a} and {@code a} share a RocketMQ topic
         */
        Publish(Tenant tenant, Person person, TopicName topic, Qos qos, boolean retain, boolean skipsSlash) {
            super(tenant, person, Actions.PUBLISH, topic.value(), qos, "");
            this.topic = topic;
            this.retain = retain;
            this.skipsSlash = skipsSlash;
        }

        @Override
        @Nullable
        AccessRequest withoutSlash() {
            return LeadingSlash.isIn(topic.value()) && (skipsSlash || topic.addressee() != null)
                    ? new Publish(tenant, person, new TopicName(LeadingSlash.skip(topic.value())), qos, retain, false)
                    : null;
        }

        @Override
        boolean matchesTopic(TopicPattern pattern, boolean allows) {
            return allows ? pattern.matches(person, topic) : pattern.mayMatch(person, topic);
        }

        @Override
        boolean matchesRetain(boolean retained) {
            return retained == retain;
        }

        @Override
        boolean matchesFilter(TopicPattern pattern, boolean allows) {
            return false;
        }
    }

    /** The answer to a request needs no rule, and only a rule that names its topic denies it. */
    static final class Reply extends Publish {
        Reply(Person person, TopicName topic, Qos qos) {
            super(person, topic, qos, false, false);
        }

        @Override
        boolean matchesAction(Rule rule) {
            return super.matchesAction(rule) && (rule.allows() || rule.topic() != null);
        }

        @Override
        boolean isAllowedWithoutRule(boolean allowByDefault) {
            return true;
        }
    }

    static final class Subscribe extends AccessRequest {
        private final TopicFilter filter;

        Subscribe(Person person, TopicFilter filter, Qos qos) {
            this(person, Actions.SUBSCRIBE, filter, qos, "");
        }

        private Subscribe(Person person, Actions action, TopicFilter filter, Qos qos, String name) {
            super(person.tenant(), person, action, filter.value(), qos, name);
            this.filter = filter;
        }

        @Override
        boolean matchesTopic(TopicPattern pattern, boolean allows) {
            return allows ? pattern.covers(person, filter) : pattern.overlaps(person, filter);
        }

        @Override
        boolean matchesFilter(TopicPattern pattern, boolean allows) {
            TopicFilter named = pattern.filterFor(person);
            // a client must not evade a denial by a name that yields no filter
            return named == null ? !allows && pattern.overlaps(person, filter) : named.equals(filter);
        }

        @Override
        boolean matchesRetain(boolean retained) {
            return true;
        }
    }

    /** Finds a rule that allows a part of a filter, if that part passes a test. */
    static final class AllowedPart extends AccessRequest {
        private final TopicFilter filter;
        private final Predicate<TopicFilter> test;

        AllowedPart(Person person, TopicFilter filter, Qos qos, Predicate<TopicFilter> test) {
            super(person.tenant(), person, Actions.SUBSCRIBE, filter.value(), qos, "");
            this.filter = filter;
            this.test = test;
        }

        @Override
        public boolean acceptsPart() {
            return true;
        }

        @Override
        boolean matchesAction(Rule rule) {
            return rule.allows() && rule.pattern() != null && super.matchesAction(rule);
        }

        @Override
        boolean matchesTopic(TopicPattern pattern, boolean allows) {
            TopicFilter named = pattern.filterFor(person);
            TopicFilter part = named == null ? null : FilterComparison.intersection(named, filter);
            return part != null && test.test(part);
        }

        @Override
        boolean matchesFilter(TopicPattern pattern, boolean allows) {
            return matchesTopic(pattern, allows);
        }

        @Override
        boolean matchesRetain(boolean retained) {
            return true;
        }
    }
}
