// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A rule of EMQX 4 or 5, from a file, a token or an HTTP service. What no rules can express is an
 * {@link IllegalArgumentException}.
 *
 * @param qos a level, a list of levels, or a text with commas; null: all
 * @param retain a truth value in one of EMQX's spellings; null: both
 * @param topics each a filter, or {@code eq FILTER} for this very text; null: all
 */
public record EmqxRule(
        String permission,
        EmqxClients clients,
        String action,
        @Nullable Object qos,
        @Nullable Object retain,
        @Nullable List<String> topics) {

    public static final String EXACTLY = "eq ";

    private static final Pattern OTHER_PLACEHOLDER = Pattern.compile("\\$\\{(?!(clientid|username)})[^}]*}|%cida|%cna");

    /** Reads the form in JSON. Like EMQX, it ignores members that EMQX does not know. */
    public static EmqxRule of(Map<?, ?> json, EmqxClients owner) {
        EmqxClients clients = owner;
        for (Object name : json.keySet()) {
            String key = name.toString();
            clients = clients.and(
                    switch (key) {
                        case "username_re" -> EmqxClients.matching("user", text(json, key));
                        case "clientid_re" -> EmqxClients.matching("client", text(json, key));
                        case "ipaddr" -> EmqxClients.from(text(json, key));
                        case "zone", "zone_re", "listener", "listener_re" ->
                            throw new IllegalArgumentException(
                                    key + " (expected: conditions on the user, client id or address)");
                        default -> EmqxClients.ALL;
                    });
        }
        List<String> topics = json.containsKey("topics") && !json.containsKey("topic")
                ? topics(json.get("topics"))
                : List.of(text(json, "topic"));
        return new EmqxRule(
                text(json, "permission"), clients, text(json, "action"), json.get("qos"), json.get("retain"), topics);
    }

    public static String text(Map<?, ?> json, String name) {
        if (json.get(name) instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException(name + ": " + json.get(name) + " (expected: a text)");
    }

    public static List<String> topics(@Nullable Object json) {
        if (json instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw new IllegalArgumentException(json + " (expected: a list of topics)");
    }

    /** The rules of the gateway with the same meaning. */
    public List<String> lines() {
        if (!permission.equals("allow") && !permission.equals("deny")) {
            throw new IllegalArgumentException(permission + " (expected: allow or deny)");
        }
        List<String> lines = new ArrayList<>();
        for (String who : clients.conditions()) {
            for (String levels : qosConditions()) {
                if (topics == null || deniesAllTopics()) {
                    add(who + levels, "", "", lines);
                } else {
                    topics.forEach(topic -> addTopic(who + levels, topic, lines));
                }
            }
        }
        return lines;
    }

    /** Up to EMQX 5.8.1, a wildcard in a rule also covers topics that begin with {@code $}. Here it never does. */
    public boolean deniesAllTopics() {
        return permission.equals("deny") && topics != null && (topics.contains("#") || topics.contains("+/#"));
    }

    /** @param others null: all */
    public EmqxRule withTopics(@Nullable List<String> others) {
        return new EmqxRule(permission, clients, action, qos, retain, others);
    }

    private void addTopic(String conditions, String topic, List<String> lines) {
        boolean isExact = topic.startsWith(EXACTLY);
        String pattern = isExact ? RuleText.literal(topic.substring(EXACTLY.length())) : pattern(topic);
        if (RuleText.isEffective(permission.equals("allow"), pattern)) {
            // no message has a wildcard in its topic
            String published =
                    isExact && new TopicFilter(pattern).hasWildcard() ? null : RuleText.condition("topic", pattern);
            add(conditions, published, RuleText.condition(isExact ? "filter" : "topic", pattern), lines);
        }
    }

    private void add(String conditions, @Nullable String published, String subscribed, List<String> lines) {
        String actions = switch (action) {
            case "pub", "publish" -> "publish";
            case "sub", "subscribe" -> "subscribe";
            case "all", "pubsub" -> "both";
            default -> throw new IllegalArgumentException(action + " (expected: publish, subscribe or all)");
        };
        if (retainCondition().isEmpty() && subscribed.equals(published)) {
            lines.add(permission + " " + actions + conditions + subscribed);
            return;
        }
        if (published != null && !actions.equals("subscribe")) {
            lines.add(permission + " publish" + conditions + retainCondition() + published);
        }
        if (!actions.equals("publish")) {
            lines.add(permission + " subscribe" + conditions + subscribed);
        }
    }

    /** EMQX 4 has {@code %c} and {@code %u} as whole levels. */
    private static String pattern(String topic) {
        Matcher other = OTHER_PLACEHOLDER.matcher(topic);
        if (other.find()) {
            throw new IllegalArgumentException(other.group() + " (expected: ${clientid} or ${username})");
        }
        return Stream.of(topic.split("/", -1))
                .map(level -> level.equals("%c") || level.equals("%u") ? level : level.replace("%", "%%"))
                .collect(Collectors.joining("/"))
                .replace("${clientid}", "%c")
                .replace("${username}", "%u");
    }

    private List<String> qosConditions() {
        if (qos == null) {
            return List.of("");
        }
        List<?> levels = qos instanceof List<?> list ? list : List.of(word(qos).split(",", -1));
        return switch (levels.stream().map(EmqxRule::word).distinct().sorted().collect(Collectors.joining(","))) {
            case "0" -> List.of(" qos<=0");
            case "1" -> List.of(" qos>=1 qos<=1");
            case "2" -> List.of(" qos>=2");
            case "0,1" -> List.of(" qos<=1");
            case "1,2" -> List.of(" qos>=1");
            case "0,2" -> List.of(" qos<=0", " qos>=2");
            case "0,1,2" -> List.of("");
            default -> throw new IllegalArgumentException("qos: " + qos + " (expected: some of 0, 1 and 2)");
        };
    }

    private String retainCondition() {
        return switch (word(retain)) {
            case "null", "all" -> "";
            case "true", "1" -> " retain=yes";
            case "false", "0" -> " retain=no";
            default -> throw new IllegalArgumentException("retain: " + retain + " (expected: true, false or all)");
        };
    }

    /** Parsers of JSON may return a whole number as a double. */
    public static String word(@Nullable Object value) {
        return value instanceof Number number && number.doubleValue() == number.intValue()
                ? Integer.toString(number.intValue())
                : String.valueOf(value).strip();
    }
}
