// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.access.Rule.Actions;
import org.jspecify.annotations.Nullable;

/** Parses one line of a rules file. Used once, by one thread. */
final class RuleParser {

    private static final String ACTIONS = "publish, subscribe, both, partial, replay, join, consume, purge or delete";
    private static final Set<String> NOT_FOR_QUEUES = Set.of("qos<=", "qos>=", "topic=");

    private final Set<String> seen = new HashSet<>();
    private final List<NameExpression> expressions = new ArrayList<>();
    private NamePattern user = NamePattern.ANY;
    private NamePattern client = NamePattern.ANY;
    private @Nullable Network network;
    private @Nullable Boolean retain;
    private Qos minQos = Qos.AT_MOST_ONCE;
    private Qos maxQos = Qos.EXACTLY_ONCE;
    private @Nullable TopicPattern topic;
    private @Nullable TopicPattern filter;
    private @Nullable NameTemplate name;

    private RuleParser() {}

    /** @throws IllegalArgumentException with the invalid word and the expected syntax */
    static Rule parse(int number, List<String> words) {
        return new RuleParser().rule(number, words);
    }

    /** The same words with their keywords in lower case, and with {@code yes} and {@code no} for the values of a flag. */
    static List<String> withPlainKeywords(List<String> words) {
        List<String> plain = new ArrayList<>();
        for (String word : words) {
            int end = plain.size() < 2 && !word.contains("=") ? word.length() : word.indexOf('=') + 1;
            String lower = word.toLowerCase(Locale.ROOT);
            plain.add(
                    switch (lower) {
                        case "retain=yes", "retain=true" -> "retain=yes";
                        case "retain=no", "retain=false" -> "retain=no";
                        default -> word.substring(0, end).toLowerCase(Locale.ROOT) + word.substring(end);
                    });
        }
        return plain;
    }

    private Rule rule(int number, List<String> words) {
        boolean allows = allows(words.get(0));
        if (words.size() == 1) {
            throw invalid(words.get(0), "followed by " + ACTIONS);
        }
        Actions actions = actions(words.get(1));
        for (String word : words.subList(2, words.size())) {
            parseCondition(word, actions);
        }
        if (minQos.level() > maxQos.level()) {
            throw invalid("qos>=" + minQos.level() + " qos<=" + maxQos.level(), "a QoS within both bounds");
        }
        return new Rule(
                number,
                String.join(" ", words),
                allows,
                actions,
                user,
                client,
                List.copyOf(expressions),
                network,
                retain,
                minQos,
                maxQos,
                topic,
                filter,
                name);
    }

    private static boolean allows(String word) {
        return switch (word) {
            case "allow" -> true;
            case "deny" -> false;
            default -> throw invalid(word, "allow or deny");
        };
    }

    private static Actions actions(String word) {
        return Stream.of(Actions.values())
                .filter(each -> each.word().equals(word))
                .findAny()
                .orElseThrow(() -> invalid(word, ACTIONS));
    }

    private void parseCondition(String word, Actions actions) {
        int equals = word.indexOf('=');
        String key = equals < 0 ? word : word.substring(0, equals + 1);
        String value = word.substring(equals + 1);
        if (!seen.add(key)) {
            throw invalid(word, key + " once");
        }
        if (actions.isForQueues() && NOT_FOR_QUEUES.contains(key)) {
            throw invalid(word, "user=, client=, address= or queue= with " + actions.word());
        }
        switch (key) {
            case "user=" -> user = NamePattern.parse(value);
            case "client=" -> client = clients(value);
            case "user~=", "client~=" -> expressions.add(NameExpression.parse(key.equals("user~="), value));
            case "address=" -> network = Network.parse(value);
            case "qos<=" -> maxQos = qos(word, value);
            case "qos>=" -> minQos = qos(word, value);
            case "retain=" -> retain = retain(word, value, actions);
            case "topic=" -> topic = pattern(key, value, actions);
            case "filter=" -> filter = filter(key, value, actions);
            case "group=" -> name = name(word, value, actions == Actions.JOIN, "join");
            case "queue=" -> name = name(word, value, actions.isForQueues(), "consume, purge or delete");
            default ->
                throw invalid(
                        word,
                        "user=, client=, address=, qos<=, qos>=, retain=, topic=, filter=, group= or queue=, directly followed by a value");
        }
    }

    private static NameTemplate name(String word, String value, boolean fitsAction, String actions) {
        if (!fitsAction) {
            throw invalid(word, "only with " + actions);
        }
        if (value.isEmpty() || (word.startsWith("group=") && !Template.isWithinLevel(value))) {
            throw invalid(word, "a name, a beginning followed by *, or * alone");
        }
        return NameTemplate.parse(value);
    }

    private static NamePattern clients(String value) {
        if (value.isEmpty()) {
            throw invalid("client=", "a client id");
        }
        return NamePattern.parse(value);
    }

    private static Qos qos(String word, String value) {
        return switch (value) {
            case "0" -> Qos.AT_MOST_ONCE;
            case "1" -> Qos.AT_LEAST_ONCE;
            case "2" -> Qos.EXACTLY_ONCE;
            default -> throw invalid(word, "0, 1 or 2");
        };
    }

    private static boolean retain(String word, String value, Actions actions) {
        if (actions != Actions.PUBLISH) {
            throw invalid(word, "only with publish");
        }
        return switch (value) {
            case "yes" -> true;
            case "no" -> false;
            default -> throw invalid(word, "yes or no");
        };
    }

    private static TopicPattern filter(String key, String value, Actions actions) {
        if (actions != Actions.SUBSCRIBE
                && actions != Actions.PARTIAL
                && actions != Actions.REPLAY
                && actions != Actions.JOIN) {
            throw invalid(key + value, "only with subscribe, partial, replay or join");
        }
        return pattern(key, value, actions);
    }

    private static TopicPattern pattern(String key, String value, Actions actions) {
        if (actions != Actions.PUBLISH && value.startsWith(TopicFilter.SHARED)) {
            throw invalid(key + value, "the filter without " + TopicFilter.SHARED + "name/, or join with group=name");
        }
        try {
            return TopicPattern.parse(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + value + ": " + e.getMessage(), e);
        }
    }

    private static IllegalArgumentException invalid(String word, String expected) {
        return new IllegalArgumentException(word + " (expected: " + expected + ")");
    }
}
