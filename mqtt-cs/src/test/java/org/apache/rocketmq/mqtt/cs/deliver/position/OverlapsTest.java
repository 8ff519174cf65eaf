// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OverlapsTest {

    private static final List<TopicFilter> FILTERS = Stream.of(
                    "a", "b", "a/", "/", "a/b", "a/b/a", "#", "+", "+/", "a/#", "b/#", "a/+", "+/b", "+/+/a", "a/b/#",
                    "/+")
            .map(TopicFilter::new)
            .toList();
    private static final List<TopicName> TOPICS = Stream.of(
                    "a", "b", "a/", "b/", "/", "/b", "//a", "a/a", "a/b", "b/b", "a/b/a", "b/b/a", "a/a/a")
            .map(TopicName::new)
            .toList();

    @ParameterizedTest
    @ValueSource(ints = {3, 16})
    void findsAllOtherMatchingFiltersWhileTheyChange(int most) {
        Random random = new Random(1);
        Overlaps<TopicFilter> overlaps = new Overlaps<>();
        List<TopicFilter> present = new ArrayList<>(FILTERS.subList(0, most));
        present.forEach(each -> overlaps.add(each, each));
        for (int i = 0; i < 300; i++) {
            TopicFilter changed = present.size() > most ? present.get(0) : FILTERS.get(random.nextInt(FILTERS.size()));
            if (present.remove(changed)) {
                overlaps.remove(changed, changed);
            } else {
                present.add(changed);
                overlaps.add(changed, changed);
            }
            for (TopicName topic : TOPICS) {
                List<TopicFilter> matching =
                        present.stream().filter(each -> each.matches(topic)).toList();
                for (TopicFilter own : matching) {
                    assertThat(overlaps.others(own, topic))
                            .containsExactlyInAnyOrderElementsOf(matching.stream()
                                    .filter(each -> !each.equals(own))
                                    .toList());
                }
            }
        }
    }
}
