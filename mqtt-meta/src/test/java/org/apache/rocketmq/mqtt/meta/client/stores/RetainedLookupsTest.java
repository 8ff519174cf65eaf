// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.junit.jupiter.api.Test;

final class RetainedLookupsTest {
    private record Asked(List<TopicFilter> topics, CompletableFuture<Answer> answer) {}

    private final ArrayDeque<Asked> asked = new ArrayDeque<>();
    private final RetainedLookups lookups = new RetainedLookups(query -> {
        asked.add(new Asked(((Query.FindRetainedTopics) query).topics(), new CompletableFuture<>()));
        return asked.getLast().answer;
    });

    private List<CompletableFuture<Page>> find(int topics) {
        return IntStream.range(0, topics)
                .mapToObj(i -> lookups.find(new TopicFilter("" + i)).toCompletableFuture())
                .toList();
    }

    private static Page pageOf(String topic) {
        return new Page(List.of(), null, Long.parseLong(topic));
    }

    @Test
    void aFleetNeedsFewQueriesAndEachDeviceGetsItsOwnPage() {
        List<CompletableFuture<Page>> pages = find(1_000);
        int queries = 0;
        for (; !asked.isEmpty(); queries++) {
            Asked next = asked.remove();
            next.answer.complete(new Answer.RetainedPages(next.topics.stream()
                    .limit(600)
                    .map(topic -> pageOf(topic.value()))
                    .toList()));
        }
        assertThat(queries).isEqualTo(RetainedLookups.MAX_QUERIES + 2);
        for (int i = 0; i < pages.size(); i++) {
            assertThat(pages.get(i)).isCompletedWithValue(pageOf("" + i));
        }
    }

    @Test
    void nothingWaitsAfterAFailure() {
        List<CompletableFuture<Page>> pages = find(10);
        while (!asked.isEmpty()) {
            asked.remove().answer.completeExceptionally(new IllegalStateException("away"));
        }
        assertThat(pages).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(find(10)).noneMatch(CompletableFuture::isDone);
        assertThat(asked).hasSize(RetainedLookups.MAX_QUERIES);
    }
}
