// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Answer;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class OutboundMessagesTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final OutboundMessages outbound = new OutboundMessages(
            new BridgeServices(Host.system(), null, null, null, null, null, null),
            new Bridge(
                    List.of(), List.of(), "", "", Qos.AT_LEAST_ONCE, true, new ClientId("b"), Bridge.Credentials.NONE),
            new RetainedWrites(null, new ClientId("session"), loop.eventLoop()),
            loop.eventLoop());

    /** Answers no message. One of QoS 0 is done when it is written. */
    private static final class Silent implements RemoteClient.Connection {
        @Override
        public CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
            return CompletableFuture.completedStage(List.of());
        }

        @Override
        public CompletionStage<Optional<String>> publish(Message message) {
            return message.qos() == Qos.AT_MOST_ONCE
                    ? CompletableFuture.completedStage(Optional.empty())
                    : new CompletableFuture<>();
        }

        @Override
        public void close(boolean endsSession) {}
    }

    /** Returns the answer for the last message. */
    private Answer.Kind sendUntilTheServerDisconnects(Qos... levels) {
        outbound.connected(new Silent());
        CompletableFuture<Answer> last = null;
        for (Qos qos : levels) {
            last = outbound.add(new Item(new Message(new TopicName("a"), Payload.EMPTY, qos, false, null), "b", 0, 0));
        }
        loop.runPendingTasks();
        assertThat(outbound.disconnected("malformed packet", true)).isTrue();
        return last.join().kind();
    }

    @Test
    void blamesAMessageOnlyIfNoneOfQos0WasJustBeforeIt() {
        assertThat(sendUntilTheServerDisconnects(Qos.AT_LEAST_ONCE, Qos.AT_LEAST_ONCE))
                .isEqualTo(Answer.Kind.UNAVAILABLE);
        assertThat(sendUntilTheServerDisconnects(Qos.AT_MOST_ONCE, Qos.AT_LEAST_ONCE))
                .isEqualTo(Answer.Kind.UNAVAILABLE);
        assertThat(sendUntilTheServerDisconnects(Qos.AT_LEAST_ONCE)).isEqualTo(Answer.Kind.REFUSED);
    }

    @Test
    void anIdleConnectionDoesNotEndBecauseOfAMessage() {
        outbound.connected(new Silent());

        assertThat(outbound.disconnected("malformed packet", true)).isFalse();
    }
}
