// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.Test;

final class SharedReadsTest {
    private final SharedReads<String, String> shared = new SharedReads<>(Host.system(), String::length);
    private final List<CompletableFuture<String>> reads = new ArrayList<>();

    private CompletionStage<String> get(String key) {
        return shared.get(key, () -> {
            CompletableFuture<String> read = new CompletableFuture<>();
            reads.add(read);
            return read;
        });
    }

    @Test
    void callersShareARunningReadOfTheSameKey() {
        CompletionStage<String> first = get("a");
        CompletionStage<String> second = get("a");
        CompletionStage<String> other = get("b");

        reads.get(0).complete("firmware");

        assertThat(first).isCompletedWithValue("firmware");
        assertThat(second).isCompletedWithValue("firmware");
        assertThat(other).isNotDone();
        assertThat(reads).hasSize(2);
    }

    @Test
    void aFailureIsNotKept() {
        CompletionStage<String> first = get("a");
        reads.get(0).completeExceptionally(new IllegalStateException("away"));

        assertThat(first).isCompletedExceptionally();
        assertThat(get("a")).isNotDone();
        assertThat(reads).hasSize(2);
    }
}
