// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A tree that finds the few rules which can match a request. Each depth divides the rules by one property, such as the
 * user or a level of the topic. For each property a rule has a key: the text or the prefix that it requires. Immutable.
 */
final class RuleIndex {

    private static final int MAX_UNDIVIDED = 4;

    static final RuleIndex EMPTY = new RuleIndex(List.of(), 0);

    interface Search {
        /** The value of a property of {@link RuleKeys}; null for several values, of which a denial needs only one. */
        @Nullable
        String valueOf(int property);

        boolean isMatch(Rule rule);

        /** Whether a rule that allows also needs only one of several values. */
        default boolean acceptsPart() {
            return false;
        }
    }

    private final int firstLine;
    private final boolean hasDenials;
    /** Empty if the rules are divided. */
    private final List<Rule> rules;

    private final @Nullable Branches branches;

    /** @param keys in the order of their lines */
    static RuleIndex of(List<RuleKeys> keys) {
        return keys.isEmpty() ? EMPTY : new RuleIndex(keys, 0);
    }

    private RuleIndex(List<RuleKeys> keys, int firstProperty) {
        firstLine = keys.isEmpty() ? Integer.MAX_VALUE : keys.get(0).rule().line();
        hasDenials = keys.stream().anyMatch(each -> !each.rule().allows());
        branches = keys.size() > MAX_UNDIVIDED ? divide(keys, firstProperty) : null;
        rules = branches == null ? keys.stream().map(RuleKeys::rule).toList() : List.of();
    }

    private static @Nullable Branches divide(List<RuleKeys> keys, int firstProperty) {
        for (int property = firstProperty; property < RuleKeys.PROPERTIES; property++) {
            Map<NamePattern, List<RuleKeys>> parts = new LinkedHashMap<>();
            for (RuleKeys each : keys) {
                parts.computeIfAbsent(each.key(property), _ -> new ArrayList<>())
                        .add(each);
            }
            if (parts.size() > 1) {
                return new Branches(property, parts);
            }
        }
        return null;
    }

    /** Returns the first match, unless the one that is already found stands before it. */
    @Nullable
    Rule first(Search search, @Nullable Rule found) {
        int end = found == null ? Integer.MAX_VALUE : found.line();
        if (branches != null && firstLine < end) {
            return branches.first(search, found);
        }
        for (int i = 0; i < rules.size() && rules.get(i).line() < end; i++) {
            if (search.isMatch(rules.get(i))) {
                return rules.get(i);
            }
        }
        return found;
    }

    private static final class Branches {
        private final int property;
        private final Map<String, RuleIndex> byText = new HashMap<>();
        private final Map<String, RuleIndex> byPrefix = new HashMap<>();
        private final List<RuleIndex> forSeveralValues = new ArrayList<>();
        private final List<RuleIndex> all = new ArrayList<>();
        private final int[] prefixLengths;

        Branches(int property, Map<NamePattern, List<RuleKeys>> parts) {
            this.property = property;
            parts.forEach((key, part) -> {
                RuleIndex branch = new RuleIndex(part, property + 1);
                (key.isPrefix() ? byPrefix : byText).put(key.text(), branch);
                all.add(branch);
                if (branch.hasDenials || key.equals(NamePattern.ANY)) {
                    forSeveralValues.add(branch);
                }
            });
            prefixLengths = byPrefix.keySet().stream()
                    .mapToInt(String::length)
                    .distinct()
                    .sorted()
                    .toArray();
        }

        @Nullable
        Rule first(Search search, @Nullable Rule found) {
            String value = search.valueOf(property);
            Rule first = found;
            if (value == null) {
                for (RuleIndex branch : search.acceptsPart() ? all : forSeveralValues) {
                    first = branch.first(search, first);
                }
                return first;
            }
            for (int i = 0; i < prefixLengths.length && prefixLengths[i] <= value.length(); i++) {
                first = byPrefix.getOrDefault(value.substring(0, prefixLengths[i]), EMPTY)
                        .first(search, first);
            }
            return byText.isEmpty() ? first : byText.getOrDefault(value, EMPTY).first(search, first);
        }
    }
}
