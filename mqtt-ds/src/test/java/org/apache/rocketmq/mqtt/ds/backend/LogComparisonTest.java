// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence.Rival;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device retains its state, and a service retains a command in the same MQTT topic. Each RocketMQ topic has at most one message. */
final class LogComparisonTest {

    private static final TopicName TOPIC = new TopicName("lamp/1");
    private static final Rival DEVICE = new Rival(1_000_000, 7, true);
    private static final long OFFSET_OF_DEVICE = 2_000;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer().endsAt(10_000);
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());

    /** The encoded message of each RocketMQ topic. */
    private final Map<String, byte[]> log = new ConcurrentHashMap<>();

    @BeforeEach
    void connect() throws Exception {
        Map<String, String> masters = Map.of("broker-a", server.address());
        server.lists(masters).routes(masters).queuesEndAt(1).answers(RequestCode.PULL_MESSAGE, this::pull);
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lamp", "default"})
    void theLogDecidesAgainstTheClocks(String topicOfDevice) throws Exception {
        storeState(topicOfDevice, OFFSET_OF_DEVICE, Map.of());

        assertThat(isCommandLater(OFFSET_OF_DEVICE + 500, DEVICE.atMillis() - 5_000))
                .isTrue();
        assertThat(isCommandLater(OFFSET_OF_DEVICE - 500, DEVICE.atMillis() + 5_000))
                .isFalse();
    }

    @Test
    void aBroughtCopyBehindTheCommandDoesNotMakeTheDeviceTheLaterOne() throws Exception {
        MessageExt original = storeState("default", OFFSET_OF_DEVICE, Map.of());
        storeState("lamp", OFFSET_OF_DEVICE + 1_000, Brought.marksFor(original));

        assertThat(isCommandLater(OFFSET_OF_DEVICE + 500, DEVICE.atMillis() - 5_000))
                .isTrue();
    }

    private MessageExt storeState(String topic, long logOffset, Map<String, String> marks) throws Exception {
        Message state = new Message(TOPIC, Payload.ofUtf8("on"), Qos.AT_LEAST_ONCE, true, new ClientId("lamp"));
        MessageCodec.Encoded encoded = MessageCodec.encode(state.withRevision(DEVICE.revision()), "key" + logOffset);
        encoded.properties().putAll(marks);
        MessageExt stored = new MessageExt();
        stored.setTopic(topic);
        stored.setBody(encoded.body().bytes());
        MessageAccessor.setProperties(stored, encoded.properties());
        stored.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        stored.setStoreHost(stored.getBornHost());
        stored.setCommitLogOffset(logOffset);
        log.put(topic, MessageDecoder.encode(stored, false));
        return stored;
    }

    private boolean isCommandLater(long logOffset, long storedAtMillis) throws Exception {
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        MessageExt stored = new MessageExt();
        stored.setTopic("default");
        stored.setCommitLogOffset(logOffset);
        stored.setStoreTimestamp(storedAtMillis);
        Message command = new Message(TOPIC, Payload.ofUtf8("off"), Qos.AT_LEAST_ONCE, true, null);
        ParentTopics parents = new ParentTopics("default", Set.of(), Set.of(), () -> true);
        return new LogComparison(cluster, parents, new FakeLightQueues(broker), false)
                .isLater(broker, stored, command, DEVICE)
                .toCompletableFuture()
                .get(20, SECONDS);
    }

    private RemotingCommand pull(RemotingCommand request) {
        byte[] message = log.get(request.getExtFields().get("topic"));
        RemotingCommand response =
                ScriptedServer.code(message == null ? ResponseCode.PULL_NOT_FOUND : ResponseCode.SUCCESS, "");
        Map.of("suggestWhichBrokerId", "0", "nextBeginOffset", "1", "minOffset", "0", "maxOffset", "1")
                .forEach(response::addExtField);
        response.setBody(message);
        return response;
    }
}
