// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a file, indexed for lookups. Rules for one client identifier or one user are looked up by that name;
 * only the others are searched for every client. Immutable.
 */
final class RuleSet {

    private static final Rule[] NONE = {};

    private final Index publishing;
    private final Index subscribing;
    private final Index replaying;
    final int size;

    RuleSet(List<Rule> rules) {
        publishing = new Index(rules, Set.of(Actions.PUBLISH, Actions.BOTH));
        subscribing = new Index(rules, Set.of(Actions.SUBSCRIBE, Actions.BOTH));
        replaying = new Index(rules, Set.of(Actions.REPLAY));
        size = rules.size();
    }

    /** Returns the first matching rule; null if there is none. */
    @Nullable
    Rule firstMatch(AccessRequest request) {
        return (request instanceof AccessRequest.Publish ? publishing : subscribing).firstMatch(request);
    }

    /** The same among the rules for replays. */
    @Nullable
    Rule firstReplayMatch(AccessRequest.Subscribe request) {
        return replaying.firstMatch(request);
    }

    /** The rules for one kind of request. */
    private static final class Index {

        private final Map<String, Rule[]> byClient;
        private final Map<String, Rule[]> byUser;
        private final Rule[] sharedRules;

        Index(List<Rule> rules, Set<Actions> actions) {
            List<Rule> others = new ArrayList<>(rules);
            others.removeIf(rule -> !actions.contains(rule.actions()));
            byClient = byName(others, Rule::client);
            byUser = byName(others, Rule::user);
            sharedRules = others.toArray(NONE);
        }

        /** Moves the rules for a single name from the list to a map. */
        private static Map<String, Rule[]> byName(List<Rule> rules, Function<Rule, NamePattern> pattern) {
            Map<String, Rule[]> byName = new HashMap<>();
            rules.stream()
                    .filter(rule -> !pattern.apply(rule).isPrefix())
                    .collect(Collectors.groupingBy(rule -> pattern.apply(rule).text()))
                    .forEach((name, found) -> byName.put(name, found.toArray(NONE)));
            rules.removeIf(rule -> !pattern.apply(rule).isPrefix());
            return byName;
        }

        @Nullable
        Rule firstMatch(AccessRequest request) {
            Rule[] clientRules = byClient.getOrDefault(request.person.client().value(), NONE);
            Rule[] userRules = byUser.getOrDefault(request.person.user(), NONE);
            int i = 0;
            int j = 0;
            int k = 0;
            while (true) { // merges the three lists by line number
                int client = lineAt(clientRules, i);
                int user = lineAt(userRules, j);
                int other = lineAt(sharedRules, k);
                Rule next;
                if (client < user && client < other) {
                    next = clientRules[i++];
                } else if (user < other) {
                    next = userRules[j++];
                } else if (k < sharedRules.length) {
                    next = sharedRules[k++];
                } else {
                    return null;
                }
                if (next.matches(request)) {
                    return next;
                }
            }
        }

        private static int lineAt(Rule[] rules, int index) {
            return index < rules.length ? rules[index].line() : Integer.MAX_VALUE;
        }
    }
}
