// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scripted broker that, like RocketMQ, takes sends and reports no backlog while it rebuilds its queues. */
final class QueueRebuildCheckTest {

    private static final String TOPIC = "parent";
    private static final String ALL_IN_ROCKSDB = "storeType=defaultRocksDB";
    private static final long LOG_END = 1_000;
    private static final long OLD_MARKER = 200;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer()
            .answers(RequestCode.SEND_MESSAGE_V2, this::store)
            .hasEmptyQueues()
            .showsMarkerAt(LOG_END);
    private final ScriptedServer names = new ScriptedServer()
            .lists(Map.of("broker-a", server.address()))
            .answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> ScriptedServer.withBody(new TopicList()));
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());
    private final List<String> topics = new CopyOnWriteArrayList<>();
    private volatile boolean refusesMarkers;

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        server.close();
        scheduler.close();
    }

    private RemotingCommand store(RemotingCommand request) {
        String topic = Objects.requireNonNull(request.getExtFields().get("b"));
        topics.add(topic);
        if (refusesMarkers && topic.equals(Markers.QUEUE)) {
            return ScriptedServer.code(ResponseCode.NO_PERMISSION, "sending message is forbidden");
        }
        return ScriptedServer.withFields(
                ResponseCode.SUCCESS,
                Map.of("msgId", "7F00000100002A9F%016X".formatted(LOG_END), "queueId", "0", "queueOffset", "0"));
    }

    private void starts(String store) {
        server.reports(
                Map.of(
                        "commitLogMaxOffset", Long.toString(LOG_END),
                        "dispatchBehindBytes", "0",
                        "putMessageSizeTotal", "0",
                        "brokerVersionDesc", "V5_5_0",
                        "runtime", "[ 0 days, 0 hours, 0 minutes, 0 seconds ]",
                        "bootTimestamp", Long.toString(System.currentTimeMillis() + topics.size())),
                "enableLmq=true\nenableMultiDispatch=true\n" + store.replace(' ', '\n'));
        server.tellsLogEnd(LOG_END);
    }

    private Broker connected(String store) throws Exception {
        starts(store);
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        eventually(() -> sends(broker));
        return broker;
    }

    /** False if the message was held. */
    private boolean sends(Broker broker) throws Exception {
        return done(cluster.calls()
                .sends()
                .send(new QueueAddress(broker, TOPIC, 0), new Content(Map.of(), Payload.EMPTY), 30_000)
                .handle((response, fault) -> {
                    assertThat(fault == null || BrokerCalls.wasNotSent(fault)).isTrue();
                    return fault == null;
                }));
    }

    @ParameterizedTest
    @ValueSource(strings = {ALL_IN_ROCKSDB, "rocksdbCQDoubleWriteEnable=true combineCQUseRocksdbForLmq=true"})
    void holdsSendsAfterARestartUntilANewMarkerCanBeRead(String store) throws Exception {
        Broker broker = connected(store);
        server.showsMarkerAt(OLD_MARKER);
        starts(store);
        topics.clear();
        broker.wasAway(); // as when its connection closes

        CompletionStage<SendResponse> held = cluster.calls()
                .sends()
                .send(new QueueAddress(broker, TOPIC, 0), new Content(Map.of(), Payload.EMPTY), 30_000);
        eventually(() -> {
            var _ = cluster.commitLogs().refreshMark(broker);
            return topics.size() > 1 && !broker.takesMessages();
        });
        assertThat(topics).containsOnly(Markers.QUEUE);
        assertThat(broker.problems()).singleElement().asString().contains("rebuilds its queues");

        server.showsMarkerAt(LOG_END);
        boolean wasNotSent = done(held.handle((response, fault) -> fault != null && BrokerCalls.wasNotSent(fault)));
        assertThat(wasNotSent).isTrue();
        eventually(() -> sends(broker));
        assertThat(broker.takesMessages()).isTrue();
        assertThat(broker.problems()).isEmpty();
    }

    @Test
    void storesNoMarkerIfOnlyTheConnectionWasLost() throws Exception {
        Broker broker = connected(ALL_IN_ROCKSDB);
        broker.wasAway();

        eventually(() -> sends(broker));

        assertThat(topics).containsExactly(Markers.QUEUE, TOPIC, TOPIC);
    }

    @Test
    void storesNoMarkerInABrokerWithFiles() throws Exception {
        connected("storeType=default");

        assertThat(topics).containsExactly(TOPIC);
    }

    @Test
    void usesABrokerThatKeepsRefusingMarkers() throws Exception {
        Broker broker = connected("storeType=default");
        broker.hasQueuesInRocksDb = true;
        refusesMarkers = true;
        topics.clear();

        eventually(() -> done(cluster.calls().rebuilds.require(broker, 1).handle((complete, fault) -> fault == null)));

        assertThat(topics).hasSize(16);
        assertThat(broker.takesMessages()).isTrue();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, SECONDS);
    }
}
