// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;

/** A tail reads the queue of a topic and that of the default topic. Each round but the first waits for the test. */
final class LogTailTest extends ReplayFixture {
    private static final TopicFilter FILTER = new TopicFilter("a/#");

    @Test
    void theBacklogEndsAlthoughTheBrokerHasLostItsLastMessage() throws Exception {
        queues.put("a", List.of(100L));
        queues.put("default", List.of(200L, 99_000L));
        LogTail tail = joinedTail();
        await().atMost(20, SECONDS).until(() -> onThread(tail::reached) > 100);
        assertThat(onThread(tail::hasBacklog)).isTrue();

        queues.put("default", List.of(200L));
        server.endsAt(60_000);
        cluster.commitLogs().refresh(broker).toCompletableFuture().get(20, SECONDS);

        await().atMost(20, SECONDS).until(() -> {
            timers.run();
            return !onThread(tail::hasBacklog);
        });
    }

    private LogTail joinedTail() throws Exception {
        ReplayContext context = newContext();
        TopicHistory history = new TopicHistory(context, "a");
        ReplayPosition from = ReplayPosition.since(0);
        thread.execute(
                () -> history.add(new TopicReplay(context, history, FILTER, new ClientId("c"), topic -> true, from)));
        await().atMost(20, SECONDS)
                .until(() -> onThread(() -> history.queuesAt(broker).size()) == 2);
        return onThread(() -> history.join(
                broker, 0, new BrokerReplay(context, history, broker, FILTER, topic -> true, from, () -> {})));
    }
}
