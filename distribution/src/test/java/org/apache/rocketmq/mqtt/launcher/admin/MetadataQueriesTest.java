// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.launcher.admin.MetadataQueries.Known;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;

final class MetadataQueriesTest {

    private static final Answer.StatusCounts COUNTS = new Answer.StatusCounts(1, 2, 3, 4, 5, 6, 7);
    private static final Answer.ClusterView CLUSTER = new Answer.ClusterView(List.of(), List.of(), Map.of());

    private CompletableFuture<Answer.StatusCounts> counts = new CompletableFuture<>();
    private CompletableFuture<Answer.ClusterView> cluster = new CompletableFuture<>();
    private int questions;

    private final MetadataQueries queries = new MetadataQueries(
            () -> {
                questions++;
                return counts;
            },
            () -> cluster,
            Host.system());

    @Test
    void returnsBothAnswers() {
        counts.complete(COUNTS);
        cluster.complete(CLUSTER);

        Known known = queries.ask();

        assertThat(known.counts()).contains(COUNTS);
        assertThat(known.cluster()).contains(CLUSTER);
        assertThat(queries.ask()).isEqualTo(known);
    }

    @Test
    void oneFailureDoesNotHideTheOtherAnswer() {
        counts.completeExceptionally(new IllegalStateException("no"));
        cluster.complete(CLUSTER);

        assertThat(queries.ask().counts()).isEmpty();
        assertThat(queries.ask().cluster()).contains(CLUSTER);
    }

    @Test
    void sendsNoNewQueryBeforeTheAnswerToTheLast() {
        cluster.complete(CLUSTER);
        Known half = queries.ask(); // returns without the second answer
        assertThat(half.counts()).isEmpty();
        assertThat(half.cluster()).contains(CLUSTER);

        assertThat(queries.ask()).isEqualTo(Known.NOTHING);
        assertThat(questions).isOne();

        counts.complete(COUNTS);
        assertThat(queries.ask().counts()).contains(COUNTS);
        assertThat(questions).isEqualTo(2);
    }
}
