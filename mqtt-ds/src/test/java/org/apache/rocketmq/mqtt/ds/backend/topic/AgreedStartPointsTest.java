// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.api.Test;

final class AgreedStartPointsTest {

    private static final StartPoint EARLY = new StartPoint(Map.of("broker-a", 5L, "broker-b", 6L));
    private static final StartPoint LATE = new StartPoint(Map.of("broker-a", 8L, "broker-b", 9L, "broker-c", 1L));

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final AgreedStartPoints one = new AgreedStartPoints(metadata);
    private final AgreedStartPoints other = new AgreedStartPoints(metadata);

    @Test
    void theFirstProposalBecomesTheStartPointOfAllNodes() {
        assertThat(done(one.agree("routed", "t", LATE))).isEqualTo(LATE);
        assertThat(done(other.agree("routed", "t", EARLY))).isEqualTo(LATE);
        assertThat(done(one.agree("routed", "t", EARLY))).isEqualTo(LATE);
        assertThat(done(other.agree("routed", "tt", EARLY))).isEqualTo(EARLY);
        assertThat(AgreedStartPoints.in(done(metadata.load("feed/")), "routed"))
                .isEqualTo(Map.of("t", LATE, "tt", EARLY));
    }

    @Test
    void aDeletedStartPointIsAgreedAnew() {
        done(one.agree("routed", "t", EARLY));
        metadata.saveIf(Map.of(), Map.of("feed/routed/t/broker-a/0", 7L));
        Map<String, Long> loaded = done(one.load("routed", "t"));
        assertThat(done(one.delete("routed", "t", loaded, List.of("feed/routed/t/broker-a/0"))))
                .isTrue();
        assertThat(done(metadata.load("feed/"))).isEmpty();
        assertThat(done(other.agree("routed", "t", LATE))).isEqualTo(LATE);
    }

    @Test
    void keepsAStartPointThatAnotherNodeHasUsedSince() {
        done(one.agree("routed", "t", EARLY));
        Map<String, Long> loaded = done(one.load("routed", "t"));
        assertThat(done(other.agree("routed", "t", LATE))).isEqualTo(EARLY);
        assertThat(done(one.delete("routed", "t", loaded, List.of()))).isFalse();
        assertThat(done(other.agree("routed", "t", LATE))).isEqualTo(EARLY);
    }

    @Test
    void keepsCheckpointsWhileAllTopicsAreRead() {
        done(one.agree("routed", AgreedStartPoints.ALL, EARLY));
        Map<String, Long> loaded = done(one.load("routed", "t"));
        assertThat(done(one.delete("routed", "t", loaded, List.of("feed/routed/t/broker-a/0"))))
                .isFalse();
        Map<String, Long> all = done(one.load("routed", AgreedStartPoints.ALL));
        assertThat(done(one.delete("routed", AgreedStartPoints.ALL, all, List.of())))
                .isTrue();
        assertThat(done(one.delete("routed", "t", loaded, List.of("feed/routed/t/broker-a/0"))))
                .isTrue();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
