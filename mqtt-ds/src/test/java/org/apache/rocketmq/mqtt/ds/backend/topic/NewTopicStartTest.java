// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.api.Test;

final class NewTopicStartTest {

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final CompletableFuture<Void> startsStored = new CompletableFuture<>();
    private final NewTopicStart start = loaded(10);

    @Test
    void staysAStepBehindAndMovesWhenTheListedTopicsHaveTheirOwnStart() {
        start.onListed(at(20), 0, () -> startsStored);
        start.onListed(at(25), 1, () -> startsStored);
        start.onListed(at(30), NewTopicStart.STEP_NANOS, () -> startsStored);
        assertThat(loaded(99).get()).isEqualTo(at(10));

        startsStored.complete(null);
        assertThat(start.get()).isEqualTo(at(20));
        assertThat(loaded(99).get()).isEqualTo(at(20));
    }

    @Test
    void waitsForABrokerThatWasAway() {
        startsStored.complete(null);
        start.onListed(at(20), 0, () -> startsStored);
        start.onIncompleteList();
        start.onListed(at(30), NewTopicStart.STEP_NANOS, () -> startsStored);
        assertThat(start.get()).isEqualTo(at(10));
    }

    private NewTopicStart loaded(long first) {
        NewTopicStart loaded = new NewTopicStart(metadata, Runnable::run);
        loaded.load(at(first)).toCompletableFuture().join();
        return loaded;
    }

    private static StartPoint at(long mark) {
        return new StartPoint(Map.of("broker-a", mark));
    }
}
