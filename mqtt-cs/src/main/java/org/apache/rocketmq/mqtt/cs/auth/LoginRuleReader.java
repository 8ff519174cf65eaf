// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxClients;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.access.LoginAuthorizer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the rules in the claims of a token or in the answer of an HTTP service. Thread-safe. */
final class LoginRuleReader {

    private static final Logger LOG = LoggerFactory.getLogger(LoginRuleReader.class);

    private static final String USUAL_FIELD = "acl";
    private static final Set<String> ACTIONS = Set.of("pub", "publish", "sub", "subscribe", "all", "pubsub");
    private static final Pattern DENIAL =
            Pattern.compile("deny|denie|denial|disallow|forbid|block|blacklist|exclu|except", Pattern.CASE_INSENSITIVE);

    private final String field;
    private final LogThrottle warnings;
    private final AtomicBoolean hasReportedField = new AtomicBoolean();

    /** Clients with equal rules share them. An entry ends with its last client. */
    private final Cache<String, LoginRules> shared =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** @param field as {@link JwtSettings#rulesClaim} */
    LoginRuleReader(Host host, String field) {
        this.warnings = LogThrottle.everyTenSeconds(host::nanos);
        this.field = field;
    }

    boolean isEnabled() {
        return !field.isEmpty() && !field.equals(JwtSettings.NONE);
    }

    /**
     * Refuses the client if its rules have a mistake, or if the operator has not said what to do with rules. Without its
     * rules, the client might get more than its issuer has meant.
     */
    Verdict withRules(Accepted login, Map<?, ?> json) {
        if (field.isEmpty() && json.get(USUAL_FIELD) != null) {
            warn(
                    login,
                    "refused",
                    "the login carries rules (expected: loginRulesField=acl, or none to ignore the rules)");
            return new Refused(Cause.NOT_AUTHORIZED);
        }
        if (!isEnabled()) {
            return login;
        }
        if (!field.equals(USUAL_FIELD) && json.containsKey(USUAL_FIELD) && !hasReportedField.getAndSet(true)) {
            LOG.warn(
                    "logins carry rules in {}, which are not used (expected: loginRulesField={})",
                    USUAL_FIELD,
                    USUAL_FIELD);
        }
        try {
            boolean isSuperuser = List.of("true", "1").contains(EmqxRule.word(json.get("is_superuser")));
            List<String> lines = isSuperuser ? RuleText.superuser("") : linesOf(json.get(field), login);
            LoginRules rules = shared.get(String.join("\n", lines), LoginRules::of);
            LoginAuthorizer.check(rules).stream().findFirst().ifPresent(warning -> warn(login, "accepted", warning));
            return new Accepted(login.user(), login.client(), login.until(), rules);
        } catch (IllegalArgumentException e) {
            warn(login, "refused", String.valueOf(e.getMessage()));
            return new Refused(Cause.NOT_AUTHORIZED);
        }
    }

    private void warn(Accepted login, String result, String text) {
        if (warnings.isDue()) {
            LOG.warn(
                    "user={} {}: {}: {}",
                    LogText.of(login.user()),
                    result,
                    field.isEmpty() ? USUAL_FIELD : field,
                    LogText.of(text));
        }
    }

    private List<String> linesOf(@Nullable Object rules, Accepted login) {
        return switch (rules) {
            case null -> List.of();
            case List<?> list ->
                list.stream().flatMap(rule -> linesOfRule(rule).stream()).toList();
            case Map<?, ?> topicsByAction -> {
                List<String> lines = new ArrayList<>();
                topicsByAction.forEach(
                        (action, topics) -> lines.addAll(linesOfMember(action.toString(), topics, login)));
                lines.add("deny both"); // as in EMQX, this form is complete
                yield Collections.unmodifiableList(lines);
            }
            default -> linesOfRule(rules);
        };
    }

    /** EMQX ignores other members. That allows too much only if one was meant to deny. */
    private List<String> linesOfMember(String name, @Nullable Object value, Accepted login) {
        if (ACTIONS.contains(name)) {
            return new EmqxRule("allow", EmqxClients.ALL, name, null, null, EmqxRule.topics(value)).lines();
        }
        if (DENIAL.matcher(name + " " + value).find()) {
            throw new IllegalArgumentException(name + " (expected: pub, sub or all; for a deny, a list of rules)");
        }
        warn(login, "has a member without effect", name + " (expected: pub, sub or all)");
        return List.of();
    }

    private static List<String> linesOfRule(@Nullable Object rule) {
        if (rule instanceof String line) {
            return List.of(line);
        } else if (rule instanceof Map<?, ?> json) {
            return EmqxRule.of(json, EmqxClients.ALL).lines();
        }
        throw new IllegalArgumentException(rule + " (expected: a rule as text, or with permission, action and topic)");
    }
}
