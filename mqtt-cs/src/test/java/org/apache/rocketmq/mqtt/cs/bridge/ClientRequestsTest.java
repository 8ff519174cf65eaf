// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.junit.jupiter.api.Test;

final class ClientRequestsTest {
    private static final int PUBLISH = 3;
    private static final int PINGREQ = 12;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientRequests requests = new ClientRequests(
            channel,
            new ClientPackets(Dialect.V5),
            new ServerLimits(Dialect.V5, new ServerProperties()),
            InstantSource.system());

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

    private CompletableFuture<?> publish(boolean retain) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        requests.publish(new Message(new TopicName("a"), Payload.ofUtf8("1"), Qos.AT_MOST_ONCE, retain, null), refusal);
        return refusal;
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
