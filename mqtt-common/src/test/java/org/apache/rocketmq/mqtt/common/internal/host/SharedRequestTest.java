// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SharedRequestTest {

    private final List<CompletableFuture<Void>> sent = new ArrayList<>();
    private final SharedRequest<Void> request = new SharedRequest<>(() -> {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        sent.add(answer);
        return answer;
    });

    @Test
    void callersDuringARequestShareTheNextOne() {
        CompletableFuture<Void> first = request.send().toCompletableFuture();
        CompletableFuture<Void> second = request.send().toCompletableFuture();
        CompletableFuture<Void> third = request.send().toCompletableFuture();
        assertThat(sent).hasSize(1);

        sent.get(0).complete(null);
        assertThat(first).isCompleted();
        assertThat(second).as("the answer may be older than the call").isNotDone();
        assertThat(sent).hasSize(2);

        sent.get(1).complete(null);
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
        assertThat(sent).hasSize(2);
    }

    @Test
    void aFailureReachesItsCallersAndNotTheNextOnes() {
        CompletableFuture<Void> caller = request.send().toCompletableFuture();

        sent.get(0).completeExceptionally(new IllegalStateException("no answer"));

        assertThat(caller).isCompletedExceptionally();
        assertThat(request.send().toCompletableFuture()).isNotDone();
        assertThat(sent).hasSize(2);
    }

    @Test
    void callersGetTheResultInTheOrderOfTheirCalls() {
        List<Integer> order = new ArrayList<>();
        List.of(1, 2, 3, 4).forEach(number -> request.send().thenRun(() -> order.add(number)));

        sent.get(0).complete(null);
        sent.get(1).complete(null);

        assertThat(order).containsExactly(1, 2, 3, 4);
        assertThat(request.isIdle()).isTrue();
    }
}
