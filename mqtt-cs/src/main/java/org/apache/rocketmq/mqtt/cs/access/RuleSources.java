// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** The rules of one tenant at one time. Immutable. */
record RuleSources(RuleFile stored, RuleFile file, boolean allowByDefault, boolean isEmpty) {

    RuleSources(RuleFile stored, RuleFile file, boolean allowByDefault) {
        this(
                stored,
                file,
                allowByDefault,
                stored.rules().rules.isEmpty() && file.rules().rules.isEmpty());
    }

    @Nullable
    Rule firstMatch(AccessRequest request) {
        Rule rule = stored.rules().firstMatch(request);
        return rule == null ? file.rules().firstMatch(request) : rule;
    }

    /** The decision together with the rules of the login, for comparisons. It logs nothing. */
    boolean allows(AccessRequest request) {
        Rule rule = LoginAuthorizer.ruleOfLogin(request);
        if (rule == null || isTooWide(rule, request)) {
            rule = firstMatch(request);
        }
        return rule == null
                ? request.isAllowedWithoutRule(allowByDefault) && !request.showsClients()
                : rule.allows() && !isTooWide(rule, request);
    }

    private static boolean isTooWide(Rule rule, AccessRequest request) {
        return rule.allows() && rule.pattern() == null && request.showsClients();
    }

    /** Those that can apply to a client, in their order. */
    List<Rule> rulesOf(Person person) {
        return Stream.of(stored, file)
                .flatMap(each -> each.rules().rulesOf(person.local()))
                .toList();
    }

    int size() {
        return stored.rules().rules.size() + file.rules().rules.size();
    }
}
