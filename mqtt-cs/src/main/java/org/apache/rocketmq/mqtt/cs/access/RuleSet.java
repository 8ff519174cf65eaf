// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.access.Template.Placeholder;
import org.jspecify.annotations.Nullable;

/** Rules in the order of their lines, indexed for lookups. Immutable. */
final class RuleSet {

    private static final int ODD_CLIENT = 1;
    private static final int ODD_USER = 2;
    private static final int MAX_ORDINARY_NAME = 1_024;

    final List<Rule> rules;
    private final RuleIndex index;

    /**
     * A denial with placeholders covers more for a client whose names do not fit into it. So these rules have an index
     * for each combination of odd names. Empty if there are none.
     */
    private final List<RuleIndex> denials;

    RuleSet(List<Rule> rules) {
        this.rules = List.copyOf(rules);
        index = RuleIndex.of(rules.stream()
                .filter(rule -> widenedBy(rule) == 0)
                .map(rule -> RuleKeys.of(rule, false))
                .toList());
        List<Rule> widening =
                rules.stream().filter(rule -> widenedBy(rule) != 0).toList();
        denials = widening.isEmpty()
                ? List.of()
                : IntStream.rangeClosed(0, ODD_CLIENT | ODD_USER)
                        .mapToObj(odd -> indexFor(odd, widening))
                        .toList();
    }

    private static RuleIndex indexFor(int oddNames, List<Rule> rules) {
        return RuleIndex.of(rules.stream()
                .map(rule -> RuleKeys.of(rule, (widenedBy(rule) & oddNames) != 0))
                .toList());
    }

    private static int widenedBy(Rule rule) {
        TopicPattern pattern = rule.pattern();
        List<Placeholder> used = pattern == null || rule.allows() ? List.of() : pattern.template.placeholders();
        return (used.contains(Placeholder.CLIENT) ? ODD_CLIENT : 0) | (used.contains(Placeholder.USER) ? ODD_USER : 0);
    }

    /**
     * Returns the first matching rule; null if there is none. A rule that denies {@code a/b} also matches {@code /a/b},
     * or a slash would get a message past it to the same service or client.
     */
    @Nullable
    Rule firstMatch(AccessRequest request) {
        Rule own = first(request, request.person);
        AccessRequest other = own != null && !own.allows() ? null : request.withoutSlash();
        Rule ofOther = other == null ? null : first(other, other.person);
        return ofOther != null && !ofOther.allows() && (own == null || ofOther.line() < own.line()) ? ofOther : own;
    }

    @Nullable
    Rule first(RuleIndex.Search search, Person person) {
        Rule found = index.first(search, null);
        if (denials.isEmpty()) {
            return found;
        }
        int oddNames = (isOdd(person.client().value()) ? ODD_CLIENT : 0) | (isOdd(person.user()) ? ODD_USER : 0);
        return denials.get(oddNames).first(search, found);
    }

    /** The rules for the local names of a client, in their order. */
    Stream<Rule> rulesOf(Person person) {
        List<Rule> found = new ArrayList<>();
        RuleIndex.Search all = new RuleIndex.Search() {
            @Override
            public @Nullable String valueOf(int property) {
                return property == RuleKeys.CLIENT
                        ? person.client().value()
                        : property == RuleKeys.USER ? person.user() : null;
            }

            @Override
            public boolean isMatch(Rule rule) {
                found.add(rule);
                return false;
            }

            @Override
            public boolean acceptsPart() {
                return true;
            }
        };
        var _ = first(all, person);
        return found.stream().filter(rule -> rule.isFor(person)).sorted(Comparator.comparingInt(Rule::line));
    }

    private static boolean isOdd(String name) {
        return !Template.isWithinLevel(name)
                || name.charAt(0) == '$'
                || name.length() > MAX_ORDINARY_NAME
                || ClientId.fault(name) != null;
    }
}
