// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Translates the roles of one user of {@link DynamicSecurity}. There a message needs both the right to subscribe and the
 * right to receive it, so the rules allow what these have in common.
 *
 * @param who the conditions for this user
 */
record RoleRules(String who, List<Map<?, ?>> roles, Map<?, ?> defaults) {

    private static final String LITERAL = "subscribeLiteral";

    /** @param isLiteral whether it is for this very filter, and not for its topics */
    private record Acl(boolean allows, TopicFilter topics, boolean isLiteral) {
        static Acl of(Map<?, ?> entry, boolean isLiteral) {
            String text = RuleText.literal(EmqxRule.text(entry, "topic"));
            return new Acl(
                    Objects.equals(entry.get("allow"), true),
                    new TopicFilter(isLiteral ? text : text.replaceAll("(?<![^/])%(%[cu])(?![^/])", "$1")),
                    isLiteral);
        }
    }

    /** @throws IllegalArgumentException if no rules can express the roles */
    Set<String> lines() {
        if (roles.stream().anyMatch(role -> Objects.equals(role.get("allowwildcardsubs"), false))) {
            throw new IllegalArgumentException("a role with allowwildcardsubs: false (expected: true)");
        }
        Set<String> lines = reading(acls("subscribe", LITERAL, "subscribePattern"));
        for (Acl acl : acls("publishClientSend", "publishClientSend")) {
            String topic = acl.topics.value();
            String written = acl.allows && topic.startsWith("$SYS") ? MosquittoRules.bridgeStateIn(topic) : topic;
            if (written != null) {
                lines.add(line(acl.allows, "publish", false, new TopicFilter(written)));
            }
        }
        return lines;
    }

    private Set<String> reading(List<Acl> subscribing) {
        List<Acl> receiving = acls("publishClientReceive", "publishClientReceive");
        boolean hasDenials =
                Stream.concat(subscribing.stream(), receiving.stream()).anyMatch(acl -> !acl.allows);
        Predicate<Acl> isWhole = acl -> !hasDenials
                && !MosquittoRules.mayShowClients(acl.topics.value())
                && receiving.stream().anyMatch(each -> FilterComparison.covers(each.topics, acl.topics));
        Set<String> lines = new LinkedHashSet<>();
        for (Acl acl : subscribing) {
            lines.add(line(acl.allows, isWhole.test(acl) ? "subscribe" : "partial", acl.isLiteral, acl.topics));
        }
        for (Acl received : receiving) {
            if (received.allows) {
                subscribing.stream().filter(isWhole.negate()).forEach(acl -> addCommon(acl, received, lines));
            } else {
                lines.add(line(false, "subscribe", false, received.topics));
            }
        }
        return lines;
    }

    private void addCommon(Acl acl, Acl received, Set<String> lines) {
        // a placeholder may stand for any level of the other filter, so such a denial stays whole
        boolean staysWhole =
                !acl.allows && (acl.isLiteral || (acl.topics.value() + received.topics.value()).contains("%"));
        TopicFilter common = staysWhole ? acl.topics : FilterComparison.intersection(acl.topics, received.topics);
        if (common != null) {
            lines.add(line(acl.allows, "subscribe", staysWhole && acl.isLiteral, common));
        }
    }

    /** The entries of some types in their order, and then what the default allows. */
    private List<Acl> acls(String nameOfDefault, String... types) {
        Stream<Acl> ofRoles = roles.stream()
                .flatMap(role -> Stream.of(types)
                        .flatMap(type -> DynamicSecurity.entries(role, "acls")
                                .filter(entry -> EmqxRule.text(entry, "acltype").equalsIgnoreCase(type))
                                .sorted(Comparator.comparingInt(entry -> -DynamicSecurity.priority(entry, 0)))
                                .map(entry -> Acl.of(entry, type.equals(LITERAL)))))
                .filter(acl -> !acl.topics.value().startsWith("$CONTROL")
                        && RuleText.isEffective(acl.allows, acl.topics.value()));
        Stream<String> rest =
                Objects.equals(defaults.get(nameOfDefault), true) ? Stream.of("#", "$SYS/#") : Stream.empty();
        return Stream.concat(ofRoles, rest.map(topics -> new Acl(true, new TopicFilter(topics), false)))
                .toList();
    }

    private String line(boolean allows, String action, boolean isLiteral, TopicFilter topics) {
        return (allows ? "allow " : "deny ")
                + action
                + who
                + RuleText.condition(isLiteral ? "filter" : "topic", topics.value());
    }
}
