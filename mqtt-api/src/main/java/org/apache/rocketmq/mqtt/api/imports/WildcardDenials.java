// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.access.EmqxRule;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Translates the rules of EMQX in their order. Up to EMQX 5.8.1, a denial of {@code +/secret} also covers {@code $thing/secret}.
 * No rule here can say that, so this class keeps each later {@code allow} from reaching such topics. One thread.
 */
public final class WildcardDenials {

    private static final String NOTE = "up to EMQX 5.8.1, a deny that begins with a wildcard also covers topics that"
            + " begin with $, so it does here. To keep such a topic open, allow it before the deny";

    private final List<Denial> denials = new ArrayList<>();

    /** By a first level that begins with {@code $}: how many of the denials were repeated for it. */
    private final Map<String, Integer> repeated = new HashMap<>();

    /** @param rest the filter without its first level */
    private record Denial(EmqxRule rule, String rest) {}

    /** @throws IllegalArgumentException if no rules can express the rule */
    List<String> translate(EmqxRule rule, Consumer<String> notes) {
        List<String> lines = rule.lines();
        List<String> topics = rule.topics();
        if (rule.permission().equals("deny")) {
            remember(rule, notes);
            return lines;
        } else if (denials.isEmpty()) {
            return lines;
        } else if (topics == null) {
            return forAllTopics(rule, lines);
        }
        List<String> all = new ArrayList<>();
        topics.forEach(topic -> repeatDenialsFor(topic, all));
        all.addAll(lines);
        return all;
    }

    private void remember(EmqxRule rule, Consumer<String> notes) {
        if (rule.deniesAllTopics()) {
            notes.accept(NOTE);
            return;
        }
        for (String topic : Objects.requireNonNullElse(rule.topics(), List.<String>of())) {
            if (topic.startsWith("+")) {
                denials.add(new Denial(rule, topic.substring(1)));
                notes.accept(NOTE);
            }
        }
    }

    /** Once all ordinary topics are allowed to everyone, a denial without a topic affects only the other topics. */
    private List<String> forAllTopics(EmqxRule rule, List<String> lines) {
        List<String> all = new ArrayList<>(rule.withTopics(List.of("#")).lines());
        if (lines.equals(List.of("allow both"))) {
            denials.stream()
                    .flatMap(denial -> denial.rule.withTopics(null).lines().stream())
                    .distinct()
                    .forEach(all::add);
            all.addAll(lines);
        }
        return all;
    }

    private void repeatDenialsFor(String topic, List<String> lines) {
        String filter = topic.startsWith(EmqxRule.EXACTLY) ? topic.substring(EmqxRule.EXACTLY.length()) : topic;
        if (!filter.startsWith("$") || filter.startsWith("${") || new TopicFilter(filter).isShared()) {
            return;
        }
        String level = filter.split("/", 2)[0];
        for (Denial denial : denials.subList(repeated.getOrDefault(level, 0), denials.size())) {
            lines.addAll(denial.rule.withTopics(List.of(level + denial.rest)).lines());
        }
        repeated.put(level, denials.size());
    }
}
