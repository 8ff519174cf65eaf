// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.store.SpecialTopics;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangeTopicsTest {

    @Test
    void matchesWordsAsTheDefinitionSays() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            List<String> pattern = words(random, "a", "ab", "", "+", "#");
            List<String> key = words(random, "a", "ab", "");
            assertThat(ExchangeTopics.matches(String.join("/", pattern), String.join("/", key)))
                    .as("%s %s", pattern, key)
                    .isEqualTo(matches(pattern, key));
        }
    }

    /** The empty text has no words. */
    private static List<String> words(Random random, String... all) {
        List<String> words = random.ints(random.nextInt(6), 0, all.length)
                .mapToObj(i -> all[i])
                .toList();
        return words.equals(List.of("")) ? List.of() : words;
    }

    private static boolean matches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        List<String> rest = pattern.subList(1, pattern.size());
        if (pattern.get(0).equals("#")) {
            return IntStream.rangeClosed(0, key.size()).anyMatch(i -> matches(rest, key.subList(i, key.size())));
        }
        return !key.isEmpty()
                && (pattern.get(0).equals("+") || pattern.get(0).equals(key.get(0)))
                && matches(rest, key.subList(1, key.size()));
    }

    @ParameterizedTest
    @CsvSource({
        "v1/0/#, v1.0/plant, true",
        "v1/0/#, v1/0/a.b, false",
        "v1/0/#, v1/0/plant, false",
        "a/+/txt, a/log.txt, true",
        "a/+, a.km/h, true",
        "a/km%2Fh, a.km/h, true",
        "a/b, a.b, true",
        "a/b, a.c, false",
        "+/b, $a.b, false"
    })
    void aDottedFilterMatchesWhatItsPlainFilterMisses(String levels, String topic, boolean matches) {
        TopicFilter filter = DottedFilters.of(levels);
        FilterIndex index = new FilterIndex();
        index.add(filter);
        List<TopicFilter> found = new ArrayList<>();
        index.match(new TopicName(topic), found::add);

        assertThat(filter.matches(new TopicName(topic))).isEqualTo(matches);
        assertThat(found).isEqualTo(matches ? List.of(filter) : List.of());
        assertThat(SpecialTopics.faultOfSubscription(filter, null)).contains("for AMQP queues");
    }
}
