// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicDiscoveryTest {

    private final List<CompletableFuture<Set<String>>> requests = new ArrayList<>();
    private final List<Set<String>> received = new ArrayList<>();
    private long nanos;
    private final TopicDiscovery discovery = new TopicDiscovery(this::list, received::add, Runnable::run, () -> nanos);

    @Test
    void sendsOneRequestAtATime() {
        pollAfter(200);
        pollAfter(200);
        assertThat(requests).hasSize(1);

        requests.get(0).complete(Set.of("a"));
        pollAfter(200);
        assertThat(received).containsExactly(Set.of("a"));
        assertThat(requests).hasSize(2);
    }

    @Test
    void asksLessOftenForALongListAndAfterAFailure() {
        pollAfter(200);
        requests.get(0)
                .complete(IntStream.range(0, 3_000).mapToObj(n -> "t" + n).collect(Collectors.toSet()));
        pollAfter(2_999);
        assertThat(requests).hasSize(1);

        pollAfter(1);
        requests.get(1).completeExceptionally(new IllegalStateException("no answer"));
        pollAfter(4_999);
        assertThat(requests).hasSize(2);
        pollAfter(1);
        assertThat(requests).hasSize(3);
    }

    private void pollAfter(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        discovery.poll(0, 5_000);
    }

    private CompletionStage<Set<String>> list() {
        CompletableFuture<Set<String>> request = new CompletableFuture<>();
        requests.add(request);
        return request;
    }
}
