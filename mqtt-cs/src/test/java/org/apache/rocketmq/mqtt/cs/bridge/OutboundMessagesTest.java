// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;

final class OutboundMessagesTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final Bridge bridge = new Bridge(
            List.of(),
            List.of(),
            "",
            "",
            Qos.AT_LEAST_ONCE,
            true,
            new ClientId("b"),
            Bridge.Credentials.NONE,
            false,
            false);
    private final CountingMeters meters = new CountingMeters();
    private final BridgeServices services =
            new BridgeServices(Host.system(), null, null, null, null, null, new BridgeServices.Counters(meters));
    private final OutboundMessages outbound = new OutboundMessages(
            services,
            bridge,
            new RetainedWrites(null, new ClientId("session"), loop.eventLoop()),
            new LoopGuard(bridge),
            new BridgeState(Forward.ofBridge("b", URI.create("mqtt://other.invalid"), List.of(), 0, bridge), services));
    private final List<String> sent = new ArrayList<>();
    private final List<CompletableFuture<Optional<String>>> refusals = new ArrayList<>();

    /** Answers no message by itself. One of QoS 0 is done when it is written. */
    private final class Silent implements RemoteClient.Connection {
        @Override
        public CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
            return CompletableFuture.completedStage(List.of());
        }

        @Override
        public CompletionStage<Optional<String>> publish(Message message) {
            CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
            sent.add(message.payload().utf8());
            refusals.add(refusal);
            if (message.qos() == Qos.AT_MOST_ONCE) {
                refusal.complete(Optional.empty());
            }
            return refusal;
        }

        @Override
        public void close(boolean endsSession) {}
    }

    private CompletableFuture<Answer> add(int position, Qos qos) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8("" + position), qos, false, null);
        return outbound.add(new Item(message, "b", position, 0));
    }

    private void connect() {
        outbound.connected(new Silent(), item -> false);
        loop.runPendingTasks();
    }

    private void answer(int number) {
        refusals.get(number).complete(Optional.empty());
        loop.runPendingTasks();
    }

    @Test
    void blamesAMessageOnlyIfNoneOfQos0WasJustBeforeIt() {
        CompletableFuture<Answer> good = add(1, Qos.AT_LEAST_ONCE);
        CompletableFuture<Answer> bad = add(2, Qos.AT_LEAST_ONCE);
        connect();
        assertThat(outbound.disconnected("malformed packet", true, true)).isTrue();
        connect();
        answer(2);
        assertThat(outbound.disconnected("malformed packet", true, true)).isTrue();
        assertThat(List.of(good.join(), bad.join()))
                .containsExactly(Answer.ACCEPTED, Answer.refused("malformed packet"));

        connect();
        CompletableFuture<Answer> unanswered = add(3, Qos.AT_MOST_ONCE);
        CompletableFuture<Answer> next = add(4, Qos.AT_LEAST_ONCE);
        loop.runPendingTasks();
        assertThat(outbound.disconnected("malformed packet", true, true)).isTrue();
        assertThat(unanswered).isDone();
        assertThat(next).isNotDone();
    }

    @Test
    void anIdleConnectionDoesNotEndBecauseOfAMessage() {
        connect();

        assertThat(outbound.disconnected("malformed packet", true, true)).isFalse();
    }

    @Test
    void dropsTheMessagesOfQos0OfAnOutageAlsoIfTheyAreReadLater() {
        assertThat(outbound.disconnected("connection refused", false, true)).isFalse();
        List<CompletableFuture<Answer>> answers =
                new ArrayList<>(List.of(add(1, Qos.AT_MOST_ONCE), add(2, Qos.AT_LEAST_ONCE)));

        outbound.connected(new Silent(), item -> item.position() < 4);
        answers.addAll(List.of(add(3, Qos.AT_MOST_ONCE), add(4, Qos.AT_MOST_ONCE)));
        answer(0);

        assertThat(sent).containsExactly("2", "4");
        assertThat(answers).allMatch(CompletableFuture::isDone);
        assertThat(meters.discarded("bridge_outage")).isEqualTo(2);
    }

    @Test
    void givesUpAMessageThatIsRefusedForLongWhileOthersAreAccepted() {
        connect();
        CompletableFuture<Answer> tooLarge = add(0, Qos.AT_LEAST_ONCE);
        refuseZeroFor(60);
        assertThat(tooLarge).isNotDone();

        List<CompletableFuture<Answer>> others = IntStream.rangeClosed(1, 5)
                .mapToObj(position -> add(position, Qos.AT_LEAST_ONCE))
                .toList();
        refuseZeroFor(60);
        assertThat(sent).as("a quota for each minute changes no order").containsOnly("0");
        refuseZeroFor(240);

        assertThat(tooLarge).isCompletedWithValue(Answer.refused("quota exceeded, while other messages were accepted"));
        assertThat(others).allMatch(CompletableFuture::isDone);
        assertThat(sent).filteredOn(each -> !each.equals("0")).containsExactly("1", "2", "3", "4", "5");
    }

    private void refuseZeroFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            for (int i = 0; i < refusals.size(); i++) {
                if (sent.get(i).equals("0")) {
                    refusals.get(i).completeExceptionally(new GatewayException(Category.RETRY, "quota exceeded"));
                }
                answer(i);
            }
            loop.advanceTimeBy(1, TimeUnit.SECONDS);
            loop.runPendingTasks();
        }
    }

    @Test
    void afterATemporaryRefusalAPublisherHasOneMessageOnItsWay() {
        connect();
        CompletableFuture<Answer> refused = add(1, Qos.AT_LEAST_ONCE);
        refusals.get(0).completeExceptionally(new GatewayException(Category.RETRY, "quota exceeded"));
        loop.runPendingTasks();
        List<CompletableFuture<Answer>> later = List.of(add(2, Qos.AT_LEAST_ONCE), add(3, Qos.AT_LEAST_ONCE));

        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();
        answer(1);

        assertThat(sent).containsExactly("1", "1", "2");
        assertThat(refused).isCompletedWithValue(Answer.ACCEPTED);
        assertThat(later).noneMatch(CompletableFuture::isDone);
    }
}
