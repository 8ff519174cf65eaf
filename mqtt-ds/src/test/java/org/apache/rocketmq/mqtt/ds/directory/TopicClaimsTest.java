// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicClaimsTest {
    @Test
    void aTenantUsesUpOnlyItsOwnTopics() {
        TopicClaims none = new TopicClaims(Map.of(), 1_000, topic -> true);
        TopicClaims.Decision many = none.decide(series("acme%SN", 150), 150);
        TopicClaims after = none.after(many);

        assertThat(many.granted()).hasSize(NameFamily.MAX_OF_TENANT);
        assertThat(after.refuses("acme%x1")).isTrue();
        assertThat(List.of("acme%demo", "team7%SN1", "SN1")).noneMatch(after::refuses);
    }

    @Test
    void aSeriesIsClosedOnlyInItsNamespace() {
        TopicClaims none = new TopicClaims(Map.of(), 20, topic -> true);
        TopicClaims after = none.after(none.decide(series("team7%SN", 21), 21));

        assertThat(after.refuses("team7%SN99")).isTrue();
        assertThat(List.of("team7%demo", "team8%SN99", "SN99")).noneMatch(after::refuses);
    }

    private static List<String> series(String stem, int count) {
        return IntStream.range(0, count).mapToObj(number -> stem + number).toList();
    }
}
