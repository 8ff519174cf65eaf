// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;

/**
 * Migrates stored rules that allowed all that they left undecided, see {@link StoredRuleText}. The row stays as it is
 * until an operator saves the rules, so the way back to 2.2.0 finds what it has left.
 */
public final class EarlierRules {

    /** What the migration does to one list of rules. */
    public enum Effect {
        /** The list is empty, decides all requests, or was saved by this release. */
        NONE,
        /** The list allows publishing or subscribing, and denies nothing. It was meant to restrict, and now it does. */
        DENIES_THE_REST,
        /** The list gets a last rule that allows the rest. */
        WRITTEN_OUT
    }

    private EarlierRules() {}

    /** @param value of the row */
    public static Effect effectOn(Tenant tenant, String value) {
        return StoredRuleText.isMarked(value) ? Effect.NONE : effectOn(rulesIn(tenant, value));
    }

    /** Returns the text that applies in place of an unmarked value. The rules keep their line numbers. */
    static String migrated(Tenant tenant, String value) {
        List<Rule> rules = rulesIn(tenant, value);
        if (effectOn(rules) != Effect.WRITTEN_OUT) {
            return value;
        }
        List<Actions> undecided = undecidedBy(rules);
        Actions rest = undecided.size() == 1 ? undecided.getFirst() : Actions.BOTH;
        return value + (value.endsWith("\n") ? "" : "\n") + StoredRuleText.WRITTEN_OUT + "\nallow " + rest.word()
                + "\n";
    }

    private static List<Rule> rulesIn(Tenant tenant, String value) {
        return RuleFile.stored(tenant, value).rules().rules;
    }

    private static Effect effectOn(List<Rule> rules) {
        if (rules.isEmpty() || undecidedBy(rules).isEmpty()) {
            return Effect.NONE;
        }
        boolean onlyAllows = rules.stream().allMatch(Rule::allows);
        return onlyAllows && rules.stream().anyMatch(EarlierRules::namesWhatWasOpen)
                ? Effect.DENIES_THE_REST
                : Effect.WRITTEN_OUT;
    }

    /** A rule for {@code $SYS/} was needed to see events. It was not meant to close the topics of the devices. */
    private static boolean namesWhatWasOpen(Rule rule) {
        TopicPattern pattern = rule.pattern();
        return Actions.BOTH.includes(rule.actions())
                && (pattern == null || !pattern.template.beginning().startsWith("$SYS/"));
    }

    private static List<Actions> undecidedBy(List<Rule> rules) {
        return Stream.of(Actions.PUBLISH, Actions.SUBSCRIBE)
                .filter(action -> rules.stream().noneMatch(rule -> Shadow.matchesAll(rule, action)))
                .toList();
    }
}
