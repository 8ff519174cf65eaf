// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class TopicDiscoveryTest {

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<CompletableFuture<Set<String>>> requests = new ArrayList<>();
    private final List<Set<String>> received = new ArrayList<>();
    private final TopicDiscovery discovery = new TopicDiscovery(this::list, tasks::add);

    @Test
    void allShardsShareOneRequest() {
        for (int shard = 0; shard < TopicShard.COUNT; shard++) {
            discovery.request(received::add);
        }
        runTasks();
        assertThat(requests).hasSize(1);

        requests.get(0).complete(Set.of("a"));
        runTasks();
        assertThat(received).hasSize(TopicShard.COUNT).containsOnly(Set.of("a"));
    }

    @Test
    void aLaterShardGetsALaterListAlthoughTheEarlierRequestFails() {
        discovery.request(received::add);
        runTasks();
        discovery.request(received::add);
        runTasks();

        requests.get(0).completeExceptionally(new IllegalStateException("no answer"));
        requests.get(1).complete(Set.of("b"));
        runTasks();
        assertThat(received).containsExactly(Set.of("b"));
    }

    private CompletionStage<Set<String>> list() {
        CompletableFuture<Set<String>> request = new CompletableFuture<>();
        requests.add(request);
        return request;
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
