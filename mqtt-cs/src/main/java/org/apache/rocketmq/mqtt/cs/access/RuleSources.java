// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** The rules of one tenant at one time. Immutable. */
record RuleSources(RuleFile stored, RuleFile file, AclDefault otherwise, boolean isEmpty) {

    RuleSources(RuleFile stored, RuleFile file, AclDefault otherwise) {
        this(
                stored,
                file,
                otherwise,
                stored.rules().rules.isEmpty() && file.rules().rules.isEmpty());
    }

    /** Whether a request is allowed if no rule matches. Ignores the rules of logins: see {@link #allowsRestTo}. */
    boolean allowByDefault() {
        return switch (otherwise) {
            case ALLOW -> true;
            case DENY -> false;
            case DENY_IF_NEW -> isEmpty;
        };
    }

    /** Once there are rules, the rest is denied. A login that allows some topics has rules too. */
    boolean allowsRestTo(Person person) {
        return allowByDefault() && (otherwise == AclDefault.ALLOW || !LoginAuthorizer.allowsTopics(person));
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
                ? request.isAllowedWithoutRule(allowsRestTo(request.person)) && !request.showsClients()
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
