// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Answers of devices to waiting producers, with two brokers. */
final class ReplySenderTest {

    private final ScriptedServer names = new ScriptedServer();
    private final ScriptedServer first = new ScriptedServer().endsAt(500);
    private final ScriptedServer second = new ScriptedServer().endsAt(500);
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(new InMemoryRoutes()), scheduler, meters);
    private final ReplySender replies = new ReplySender(cluster, 3_000, meters);
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<SendMessageRequestHeaderV2> sent = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws Exception {
        names.lists(Map.of("broker-a", first.address(), "broker-b", second.address()));
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
    }

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        first.close();
        second.close();
        scheduler.close();
    }

    @Test
    void sendsTheAnswerThroughTheBrokerOfTheRequest() throws Exception {
        answers("a", first, ResponseCode.SUCCESS);
        answers("b", second, ResponseCode.SUCCESS);
        send("$reply/broker-b/10.0.0.1%407/id-1").get(20, SECONDS);
        assertThat(asked).containsExactly("b");
        assertThat(sent.get(0).getB()).isEqualTo("cluster_REPLY_TOPIC");
        assertThat(MessageDecoder.string2messageProperties(sent.get(0).getI()))
                .containsEntry("MSG_TYPE", "reply")
                .containsEntry("CORRELATION_ID", "id-1")
                .containsEntry("REPLY_TO_CLIENT", "10.0.0.1@7")
                .containsEntry("clientId", "device");
        assertThat(meters.discarded("reply_unwanted")).isZero();
    }

    @Test
    void triesTheOtherBrokersIfTheProducerHasMoved() throws Exception {
        answers("a", first, ResponseCode.SYSTEM_ERROR);
        answers("b", second, ResponseCode.SUCCESS);
        send("$reply/broker-a/producer/id-1").get(20, SECONDS);
        assertThat(asked).containsExactly("a", "b");
        assertThat(meters.discarded("reply_unwanted")).isZero();
    }

    @Test
    void dropsAndCountsAnAnswerThatNoProducerWaitsFor() throws Exception {
        answers("a", first, ResponseCode.SYSTEM_ERROR);
        answers("b", second, ResponseCode.SYSTEM_ERROR);
        send("$reply/removed-broker/producer/id-1").get(20, SECONDS);
        assertThat(asked).containsExactlyInAnyOrder("a", "b");
        assertThat(meters.discarded("reply_unwanted")).isEqualTo(1);
        send("$reply/something else").get(20, SECONDS);
        assertThat(asked).hasSize(2);
        assertThat(meters.discarded("reply_unwanted")).isEqualTo(2);
    }

    @Test
    void sendsNothingWithoutAPermit() {
        CompletableFuture<Void> refused = replies.send(
                        answer("$reply/broker-a/producer/id-1"), cluster.replyTopic(), () -> false)
                .toCompletableFuture();
        assertThatThrownBy(() -> refused.get(20, SECONDS)).hasMessageContaining("another gateway");
        assertThat(asked).isEmpty();
    }

    private CompletableFuture<Void> send(String topic) {
        return replies.send(answer(topic), cluster.replyTopic(), () -> true).toCompletableFuture();
    }

    private static Message answer(String topic) {
        return new Message(
                new TopicName(topic), Payload.ofUtf8("yes"), Qos.AT_LEAST_ONCE, false, new ClientId("device"));
    }

    private void answers(String name, ScriptedServer broker, int code) {
        broker.answers(RequestCode.SEND_REPLY_MESSAGE_V2, request -> {
            asked.add(name);
            sent.add(header(request));
            return ScriptedServer.code(code, "push reply message fail, channel of <producer> not found.");
        });
    }

    private static SendMessageRequestHeaderV2 header(RemotingCommand request) {
        try {
            return request.decodeCommandCustomHeader(SendMessageRequestHeaderV2.class);
        } catch (RemotingCommandException e) {
            throw new IllegalStateException(e);
        }
    }
}
