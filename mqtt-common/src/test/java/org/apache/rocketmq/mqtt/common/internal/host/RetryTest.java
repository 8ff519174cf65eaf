// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;

final class RetryTest {
    private final GatewayException busy = new GatewayException(Category.RETRY, "busy");

    private final List<Long> calledAt = new ArrayList<>();
    private long now;
    private final Retry retry = new Retry(new Backoff(10, 30), (millis, task) -> {
        now += millis;
        task.run();
    });

    @Test
    void repeatsWithGrowingPausesUntilACallSucceeds() {
        assertThat(retry.run(failures -> failures < 4 ? fail(busy) : CompletableFuture.completedStage("done")))
                .isCompletedWithValue("done");
        assertThat(calledAt).containsExactly(0L, 10L, 30L, 60L);
    }

    @Test
    void doesNotRepeatARefusedCall() {
        assertThat(retry.run(failures -> fail(new GatewayException(Category.REFUSED, "no"))))
                .isCompletedExceptionally();
        assertThat(calledAt).hasSize(1);
    }

    @Test
    void endsWithTheLastFailureAtTheDeadline() {
        assertThat(retry.until(50, () -> now).run(failures -> fail(busy)).handle((result, fault) -> fault))
                .isCompletedWithValue(busy);
        assertThat(calledAt).containsExactly(0L, 10L, 30L);
    }

    @Test
    void makesNoCallIfThePermitEndsDuringThePause() {
        assertThat(retry.asLongAs(() -> now == 0).run(failures -> fail(busy))).isCompletedExceptionally();
        assertThat(calledAt).hasSize(1);
    }

    @Test
    void repeatsACallThatThrows() {
        assertThat(retry.run(failures -> {
                    if (failures < 2) {
                        throw busy;
                    }
                    return CompletableFuture.completedStage(failures);
                }))
                .isCompletedWithValue(2);
    }

    private CompletionStage<String> fail(GatewayException fault) {
        calledAt.add(now);
        return CompletableFuture.failedStage(fault);
    }
}
