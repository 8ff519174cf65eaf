// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.junit.jupiter.api.Test;

final class ClientRequestsTest {
    private static final int PUBLISH = 3;
    private static final int PINGREQ = 12;

    private Instant now = Instant.ofEpochSecond(1_000);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientRequests requests = new ClientRequests(
            channel,
            new ClientPackets(Dialect.V5),
            new ServerLimits(Dialect.V5, new ServerProperties()),
            () -> now,
            () -> {});

    @Test
    void aRetainedMessageOfQos0HasItsOwnPingAlsoWhileAnotherIsOpen() {
        requests.ping();
        CompletableFuture<?> first = publish(true);
        CompletableFuture<?> second = publish(true);
        CompletableFuture<?> plain = publish(false);

        assertThat(sentTypes()).containsExactly(PINGREQ, PUBLISH, PINGREQ, PUBLISH, PINGREQ, PUBLISH);
        assertThat(plain).isDone();
        requests.answered(new ServerPacket.Pong());
        assertThat(first).isNotDone();
        requests.answered(new ServerPacket.Pong());
        assertThat(first).isDone();
        assertThat(second).isNotDone();
    }

    @Test
    void aPubAckIsOverdueOnlySomeTimeAfterTheServerHasAnsweredALaterRequest() {
        CompletableFuture<?> message = publish(atLeastOnce());
        assertThat(sentTypes()).containsExactly(PUBLISH);

        assertThat(checks(100)).as("it may wait behind a backlog").containsOnly(false);
        assertThat(sentTypes()).containsOnly(PINGREQ);

        requests.answered(new ServerPacket.Pong());
        assertThat(checks(4)).containsExactly(false, false, false, true);
        assertThat(message).isNotDone();
    }

    @Test
    void aServerMayAnswerInAnotherOrder() {
        CompletableFuture<?> first = publish(atLeastOnce());
        CompletableFuture<?> second = publish(atLeastOnce());
        assertThat(sentTypes()).hasSize(2);

        acknowledge(2);
        assertThat(second).isDone();
        assertThat(first).isNotDone();
        assertThat(checks(4)).containsOnly(false);
        acknowledge(1);

        assertThat(checks(10)).containsOnly(false);
        assertThat(sentTypes()).isEmpty();
    }

    @Test
    void theAnswerToAFilterCanBeOverdueToo() {
        requests.unsubscribe(new TopicFilter("a"));
        assertThat(checks(2)).containsOnly(false);
        assertThat(sentTypes()).endsWith(PINGREQ);

        requests.answered(new ServerPacket.Pong());

        assertThat(checks(4)).endsWith(true);
    }

    @Test
    void aMessageThatExpiresBeforeItLeavesIsNotSent_MQTT5_3_3_2_5() {
        CompletableFuture<?> message =
                publish(atLeastOnce().with(PublishProperties.NONE.expiringAt(now.toEpochMilli() + 1_000)));
        now = now.plusSeconds(2);

        assertThat(sentTypes()).isEmpty();
        assertThat(message.handle((done, fault) -> GatewayException.of(fault).category()))
                .isCompletedWithValue(GatewayException.Category.UNWANTED);
    }

    private List<Boolean> checks(int count) {
        return IntStream.range(0, count)
                .mapToObj(each -> requests.hasLostAnswer())
                .toList();
    }

    private void acknowledge(int id) {
        requests.answered(new ServerPacket.Ack(id, new ServerPacket.Reason(0, null)));
    }

    private static Message atLeastOnce() {
        return new Message(new TopicName("a"), Payload.ofUtf8("1"), Qos.AT_LEAST_ONCE, false, null);
    }

    private CompletableFuture<?> publish(Message message) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        requests.publish(message, refusal);
        return refusal;
    }

    private CompletableFuture<?> publish(boolean retain) {
        return publish(new Message(new TopicName("a"), Payload.ofUtf8("1"), Qos.AT_MOST_ONCE, retain, null));
    }

    private List<Integer> sentTypes() {
        channel.runPendingTasks();
        List<Integer> types = new ArrayList<>();
        for (ByteBuf packet = channel.readOutbound(); packet != null; packet = channel.readOutbound()) {
            types.add(packet.getUnsignedByte(0) >> 4);
            packet.release();
        }
        return types;
    }
}
