// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class NewestHitsTest {

    private final NewestHits hits = new NewestHits(3);

    private static Hit hit(long millis, long position, int messages, long bytes) {
        return new Hit(millis, position, messages, bytes, () -> CompletableFuture.completedStage(List.of()));
    }

    @Test
    void keepsAllHitsOfTheLastMillisecondFromAllQueues() {
        hits.add(List.of(hit(30, 6, 2, 1), hit(20, 5, 1, 1), hit(10, 1, 1, 1)));
        hits.add(List.of(hit(20, 4, 1, 1), hit(19, 3, 1, 1)));

        assertThat(hits.startOfPage(0)).isEqualTo(20);
        assertThat(hits.since(0)).extracting(Hit::position).containsExactly(6L, 5L, 4L);
    }

    @Test
    void aPageEndsWhereAQueueWasNotReadFurther() {
        hits.add(List.of(hit(30, 3, 1, 1), hit(20, 2, 1, 1), hit(10, 1, 1, 1)));

        assertThat(hits.startOfPage(25)).isEqualTo(25);
        assertThat(hits.startOfPage(0))
                .as("a full page with the oldest message")
                .isZero();
    }

    @Test
    void largeMessagesFillAPageEarlier() {
        hits.add(List.of(hit(30, 3, 1, 4 << 20), hit(20, 2, 1, 4 << 20), hit(10, 1, 1, 1)));

        assertThat(hits.startOfPage(0)).isEqualTo(20);
    }
}
