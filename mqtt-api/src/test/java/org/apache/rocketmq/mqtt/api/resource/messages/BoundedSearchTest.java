// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class BoundedSearchTest implements MessageSearch {

    private final List<CompletableFuture<Page>> started = new ArrayList<>();

    @Override
    public CompletionStage<Page> ofTopic(TopicName topic, long beforeMillis, int most) {
        started.add(new CompletableFuture<>());
        return started.get(started.size() - 1);
    }

    @Override
    public CompletionStage<Page> inQueue(QueueName queue, long beforeMillis, int most) {
        throw new IllegalStateException("fails at once");
    }

    @Test
    void searchesWaitForTheirTurnAlsoAfterFailuresAndTooManyAreRefused() {
        BoundedSearch search = new BoundedSearch(this);
        assertThat(search.inQueue(new QueueName("q"), 0, 1)).isCompletedExceptionally();
        for (int i = 0; i < BoundedSearch.RUNNING + BoundedSearch.MAX_WAITING; i++) {
            assertThat(search.ofTopic(new TopicName("a"), 0, 1)).isNotDone();
        }

        assertThat(search.ofTopic(new TopicName("a"), 0, 1)).isCompletedExceptionally();
        assertThat(started).hasSize(BoundedSearch.RUNNING);
        started.get(0).completeExceptionally(new IOException("no answer"));
        assertThat(started).hasSize(BoundedSearch.RUNNING + 1);
    }
}
