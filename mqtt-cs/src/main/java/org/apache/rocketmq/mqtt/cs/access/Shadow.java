// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;
import org.jspecify.annotations.Nullable;

/** Searches for a rule that matches all requests of another one. If it stands first, the other one never decides them. */
final class Shadow implements RuleIndex.Search {

    /** Stands for the rest of a name. No rule is expected to contain this private character. */
    private static final String UNKNOWN = Character.toString(0xF8F0);

    private static final Rule EVERYTHING = RuleParser.parse(1, List.of("deny", "both"));

    private final Rule hidden;
    private final Actions action;
    private final RuleKeys keys;
    private final Person sample;

    private Shadow(Rule hidden, Actions action) {
        this.hidden = hidden;
        this.action = action;
        this.keys = RuleKeys.of(hidden, false);
        String client = sample(hidden.client(), "c");
        this.sample = new Person(
                new ClientId(ClientId.fault(client) == null ? client : UNKNOWN), sample(hidden.user(), "u"), "");
    }

    private static String sample(NamePattern names, String kind) {
        return names.isPrefix() ? names.text() + UNKNOWN + kind : names.text();
    }

    /** Returns for each action of a rule the one before this line that decides the opposite about all its requests, if any. */
    static Map<Actions, Rule> over(Rule hidden, RuleSet rules, int beforeLine) {
        Map<Actions, Rule> found = new EnumMap<>(Actions.class);
        for (Actions action : hidden.actions() == Actions.BOTH
                ? List.of(Actions.PUBLISH, Actions.SUBSCRIBE)
                : List.of(hidden.actions())) {
            Shadow search = new Shadow(hidden, action);
            Rule first = rules.first(search, search.sample);
            if (first != null && first.line() < beforeLine && first.allows() != hidden.allows()) {
                found.put(action, first);
            }
        }
        Rule overPublish = found.get(Actions.PUBLISH);
        if (overPublish != null && overPublish.equals(found.get(Actions.SUBSCRIBE))) {
            return Map.of(Actions.BOTH, overPublish);
        }
        // a rule without conditions is meant for what the others leave
        boolean isForTheRest = found.size() == 1 && matchesAll(hidden, Actions.BOTH);
        return isForTheRest ? Map.of() : found;
    }

    static boolean matchesAll(Rule rule, Actions action) {
        return new Shadow(EVERYTHING, action).isMatch(rule);
    }

    @Override
    public String valueOf(int property) {
        return keys.key(property).text();
    }

    @Override
    public boolean isMatch(Rule rule) {
        return rule.actions().includes(action)
                && rule.expressions().isEmpty()
                && rule.user().covers(hidden.user())
                && rule.client().covers(hidden.client())
                && rule.minQos().level() <= hidden.minQos().level()
                && rule.maxQos().level() >= hidden.maxQos().level()
                && covers(rule.retain(), hidden.retain(), Boolean::equals)
                && covers(
                        rule.network(),
                        hidden.network(),
                        (wide, narrow) -> wide.length() <= narrow.length() && wide.contains(narrow.address()))
                && covers(rule.topic(), hidden.pattern(), this::coversTopics)
                && covers(rule.filter(), hidden.filter(), (wide, narrow) -> wide.template.equals(narrow.template))
                && covers(rule.name(), hidden.name(), this::coversNames);
    }

    private boolean coversTopics(TopicPattern wide, TopicPattern narrow) {
        TopicFilter filter = narrow.filterFor(sample);
        return filter != null && wide.covers(sample, filter);
    }

    private boolean coversNames(NameTemplate wide, NameTemplate narrow) {
        NamePattern all = wide.patternFor(sample);
        return all != null && covers(all, narrow.patternFor(sample), NamePattern::covers);
    }

    /** A missing condition matches everything. */
    private static <T> boolean covers(@Nullable T wide, @Nullable T narrow, BiPredicate<T, T> comparison) {
        return wide == null || (narrow != null && comparison.test(wide, narrow));
    }
}
