// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class WillRepeatsTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final WillRepeats repeats = new WillRepeats(Duration.ZERO);

    @Test
    void aWillDoesNotWaitForAllThoseOfAnotherFirstLevel() {
        List<CompletableFuture<Void>> attempts = new ArrayList<>();
        for (int i = 0; i < 10 * WillRepeats.MOST; i++) {
            CompletionStage<Void> _ = repeats.run("away", channel.eventLoop(), () -> {
                CompletableFuture<Void> attempt = new CompletableFuture<>();
                attempts.add(attempt);
                return attempt;
            });
        }
        CompletionStage<String> healthy =
                repeats.run("healthy", channel.eventLoop(), () -> CompletableFuture.completedStage("stored"));
        channel.runPendingTasks();
        assertThat(attempts).hasSize(WillRepeats.MOST);

        attempts.get(0).completeExceptionally(new IllegalStateException("away"));
        attempts.get(1).completeExceptionally(new IllegalStateException("away"));
        channel.runPendingTasks();
        channel.runPendingTasks();

        assertThat(healthy).isCompletedWithValue("stored");
    }
}
