// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two light queues have the same 40 entries, which take two pulls. */
final class SharedEntriesTest {

    private static final List<String> NAMES = List.of("%LMQ%a", "%LMQ%b");
    private static final List<Long> ENTRIES =
            LongStream.range(0, 40).map(i -> 90_000 + 100 * i).boxed().toList();
    private static final ScriptedQueue QUEUE = new ScriptedQueue(ENTRIES, 0, NAMES);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private final SharedEntries shared = new SharedEntries(
            cluster.calls(), (queue, broker, position) -> told.merge(queue.value(), position, Math::max));

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100_000)
                .answers(RequestCode.QUERY_CONSUME_QUEUE, request -> QUEUE.positions(ENTRIES));
        answerPullsFrom(QUEUE);
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void pullsEachEntryOnceForAllQueuesAndTellsThemFirst() throws Exception {
        assertThat(entriesOf(pull("%LMQ%a"))).isEqualTo(ENTRIES);
        assertThat(told).isEqualTo(Map.of("%LMQ%a", 93_900L, "%LMQ%b", 93_900L));

        assertThat(entriesOf(pull("%LMQ%b"))).isEqualTo(ENTRIES);
        assertThat(server.asked())
                .filteredOn(code -> code == RequestCode.PULL_MESSAGE)
                .hasSize(2);
    }

    @Test
    void endsBeforeTheEntriesOfAFailedPullAndPullsThemAgain() throws Exception {
        server.answers(
                RequestCode.PULL_MESSAGE,
                request -> ScriptedQueue.askedBy(request).getQueueOffset() == 0
                        ? ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "busy")
                        : QUEUE.pulled(ScriptedQueue.askedBy(request)));
        assertThat(entriesOf(pull("%LMQ%a")))
                .as("not the entries behind the gap")
                .isEmpty();

        answerPullsFrom(QUEUE);
        assertThat(entriesOf(pull("%LMQ%b"))).isEqualTo(ENTRIES);
    }

    @Test
    void leavesEntriesThatExpireMeanwhileToTheReader() throws Exception {
        answerPullsFrom(new ScriptedQueue(ENTRIES, 5, NAMES));

        assertThat(entriesOf(pull("%LMQ%a"))).isEmpty();
    }

    @Test
    void takesNoMessageFromAnotherLogPosition() throws Exception {
        List<Long> changed =
                ENTRIES.stream().map(each -> each < 90_300 ? each : each + 1).toList();
        answerPullsFrom(new ScriptedQueue(changed, 0, NAMES));

        assertThat(entriesOf(pull("%LMQ%a"))).isEqualTo(ENTRIES.subList(0, 3));
    }

    @Test
    void givesNoEntryThatTheBrokerHasLost() throws Exception {
        List<Long> unpolled = List.of(100_000L, 100_100L);
        ScriptedQueue queue = new ScriptedQueue(unpolled, 0, NAMES);
        server.answers(RequestCode.QUERY_CONSUME_QUEUE, request -> queue.positions(unpolled));
        answerPullsFrom(queue);
        assertThat(entriesOf(pull("%LMQ%a"))).isEqualTo(unpolled);

        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        cluster.commitLogs().refresh(broker).toCompletableFuture().get(20, SECONDS); // the log ends before them again
        assertThat(broker.logGeneration()).isEqualTo(1);
        server.answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "busy"));
        assertThat(entriesOf(pull("%LMQ%b"))).isEmpty();
    }

    private void answerPullsFrom(ScriptedQueue queue) {
        server.answers(RequestCode.PULL_MESSAGE, request -> queue.pulled(ScriptedQueue.askedBy(request)));
    }

    private CompletionStage<PullResponse> pull(String queue) {
        return shared.pull(
                QueueAddress.ofLightQueue(Objects.requireNonNull(cluster.broker("broker-a")), queue), 0, () -> true);
    }

    private static List<Long> entriesOf(CompletionStage<PullResponse> pull) throws Exception {
        return pull.toCompletableFuture().get(20, SECONDS).messages().stream()
                .map(MessageExt::getCommitLogOffset)
                .toList();
    }
}
