// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a bridge expects of its client and the other server. The model and the real ones must both behave so. */
abstract class RemoteClientContract {
    private final List<Peer> peers = new ArrayList<>();

    abstract RemoteClient client();

    abstract URI url();

    abstract void await(BooleanSupplier condition);

    /** Like {@code kill -9}. */
    abstract void killServer();

    abstract void stopServer();

    final class Peer implements RemoteClient.Listener {
        final List<Message> messages = new CopyOnWriteArrayList<>();
        final List<String> faults = new CopyOnWriteArrayList<>();
        final List<Runnable> acknowledgements = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> hasSession = new CompletableFuture<>();
        final CompletableFuture<String> end = new CompletableFuture<>();
        final RemoteClient.Connection connection;

        Peer(Bridge bridge) {
            this(bridge, url());
        }

        Peer(Bridge bridge, URI url) {
            this(listener -> client().connect(url, bridge, RemoteClient.Purpose.MESSAGES, listener));
        }

        Peer(Function<RemoteClient.Listener, RemoteClient.Connection> connect) {
            connection = connect.apply(this);
            peers.add(this);
        }

        @Override
        public void connected(boolean isPresent) {
            hasSession.complete(isPresent);
        }

        @Override
        public void received(Message message, @Nullable String fault, Runnable done) {
            Stream.ofNullable(fault).forEach(faults::add);
            acknowledgements.add(done);
            messages.add(message);
        }

        @Override
        public void ended(String reason, boolean blamesMessage) {
            end.complete(reason);
        }

        void publish(String topic, String... payloads) {
            Stream.of(payloads)
                    .map(payload -> connection.publish(message(topic, payload, false)))
                    .toList()
                    .forEach(refusal -> assertThat(result(refusal)).isEmpty());
        }

        List<String> payloadsUpTo(String last) {
            await(() -> payloads().contains(last));
            return payloads();
        }

        private List<String> payloads() {
            return messages.stream().map(message -> message.payload().utf8()).toList();
        }

        void close(boolean endsSession) {
            connection.close(endsSession);
            assertThat(result(end)).isNotEmpty();
        }
    }

    final <T> T result(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        if (!future.isDone()) {
            await(future::isDone);
        }
        return future.join();
    }

    static Message message(String topic, String payload, boolean retain) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, retain, null);
    }

    static Bridge bridge(String id, String filter, String... former) {
        return new Bridge(
                List.of(new TopicFilter(filter)),
                Stream.of(former).map(TopicFilter::new).toList(),
                "",
                "",
                Qos.AT_LEAST_ONCE,
                true,
                new ClientId(id),
                Bridge.Credentials.NONE,
                true,
                false);
    }

    final Peer subscribed(String id, String filter, String... former) {
        Peer peer = new Peer(bridge(id, filter, former));
        await(peer.hasSession::isDone);
        assertThat(result(peer.connection.subscribe(RemoteClient.Retained.OF_NEW_FILTERS)))
                .isEmpty();
        return peer;
    }

    @AfterEach
    void closeAll() {
        peers.forEach(peer -> peer.connection.close(true));
        stopServer();
    }

    @Test
    void deliversInOrderAndNotToThePublisher() {
        Peer one = subscribed("one", "a/#");
        Peer other = subscribed("other", "a/#");
        String[] numbers = IntStream.range(0, 50).mapToObj(Integer::toString).toArray(String[]::new);

        one.publish("a/b", numbers);
        other.publish("a/b", "answer");

        assertThat(other.payloadsUpTo("49")).containsExactly(numbers);
        assertThat(one.payloadsUpTo("answer")).containsExactly("answer");
    }

    @Test
    void theSessionKeepsAllFromTheFirstMessageThatIsNotDone() {
        Peer device = subscribed("device", "none");
        Peer first = subscribed("bridge", "a");
        device.publish("a", "0", "1", "2");
        assertThat(first.payloadsUpTo("2")).hasSize(3);
        first.acknowledgements.get(0).run();
        first.acknowledgements.get(2).run();
        first.close(false);
        device.publish("a", "3");

        Peer second = new Peer(bridge("bridge", "a"));

        assertThat(second.payloadsUpTo("3")).containsExactly("1", "2", "3");
        assertThat(List.of(result(first.hasSession), result(second.hasSession))).containsExactly(false, true);
    }

    @Test
    void aBacklogArrivesOnceAfterAReconnect() {
        String[] numbers = IntStream.range(0, 3_000).mapToObj(Integer::toString).toArray(String[]::new);
        Peer first = subscribed("bridge", "a");
        subscribed("device", "none").publish("a", numbers);
        first.close(false);

        Peer second = new Peer(bridge("bridge", "a"));
        await(() -> {
            while (!second.acknowledgements.isEmpty()) {
                second.acknowledgements.remove(0).run();
            }
            return second.messages.size() >= numbers.length || second.end.isDone();
        });

        assertThat(second.end).isNotDone();
        assertThat(second.payloadsUpTo("2999")).isEqualTo(List.of(numbers));
    }

    @Test
    void aSecondConnectionEndsTheFirstAndCanEndTheSession() {
        Peer first = subscribed("bridge", "a");
        Peer second = subscribed("bridge", "a");

        assertThat(result(first.end)).isNotEmpty();
        second.close(true);
        assertThat(result(subscribed("bridge", "a").hasSession)).isFalse();
    }

    @Test
    void onlyANewSubscriptionBringsRetainedMessagesAndAFormerOneEnds() {
        Peer device = subscribed("device", "none");
        assertThat(result(device.connection.publish(message("a", "kept", true))))
                .isEmpty();
        Peer first = subscribed("bridge", "a");
        assertThat(first.payloadsUpTo("kept")).hasSize(1);
        assertThat(first.messages.get(0).retain()).isTrue();
        first.acknowledgements.get(0).run();
        first.close(false);

        Peer second = subscribed("bridge", "a");
        device.publish("a", "live");
        assertThat(second.payloadsUpTo("live")).containsExactly("live");
        second.acknowledgements.get(0).run();
        second.close(false);

        Peer third = subscribed("bridge", "b", "a");
        third.publish("after/unsubscribe", "");
        device.publish("a", "left");
        device.publish("b", "chosen");
        assertThat(third.payloadsUpTo("chosen")).containsExactly("chosen");
    }

    @Test
    void aSubscriptionCanBringNoRetainedMessagesOrAll() {
        Peer device = subscribed("device", "none");
        assertThat(result(device.connection.publish(message("a", "kept", true))))
                .isEmpty();
        Peer peer = new Peer(bridge("bridge", "a"));
        assertThat(result(peer.hasSession)).isFalse();

        assertThat(result(peer.connection.subscribe(RemoteClient.Retained.NONE)))
                .isEmpty();
        device.publish("a", "live");
        assertThat(result(peer.connection.subscribe(RemoteClient.Retained.ALL))).isEmpty();

        assertThat(peer.payloadsUpTo("kept")).containsExactly("live", "kept");
    }

    @Test
    void aConnectionForRetainedMessagesBringsNoNewOnesAndLeavesNoSession() {
        Peer device = subscribed("device", "none");
        assertThat(result(device.connection.publish(message("a/1", "kept", true))))
                .isEmpty();

        Peer peer = new Peer(
                listener -> client().connect(url(), bridge("copy", "a/#"), RemoteClient.Purpose.RETAINED, listener));
        assertThat(result(peer.hasSession)).isFalse();
        assertThat(result(peer.connection.subscribe(RemoteClient.Retained.ALL))).isEmpty();
        assertThat(result(device.connection.publish(message("a/2", "new", true))))
                .isEmpty();
        peer.publish("after/all", "");

        assertThat(peer.payloadsUpTo("kept")).containsExactly("kept");
        peer.close(false);
        assertThat(result(new Peer(bridge("copy", "a/#")).hasSession)).isFalse();
    }

    @Test
    void keepsQosFlagAndProperties() {
        Peer receiver = subscribed("receiver", "a");
        Peer sender = subscribed("sender", "none");
        List<UserProperty> user = List.of(new UserProperty("k", "1"), new UserProperty("k", "ü"));
        PublishProperties properties =
                new PublishProperties(true, 0, "text/plain", new TopicName("reply"), Payload.ofUtf8("id"), user);

        assertThat(result(sender.connection.publish(
                        new Message(new TopicName("a"), Payload.ofUtf8("text"), Qos.AT_MOST_ONCE, true, null)
                                .with(properties))))
                .isEmpty();

        assertThat(receiver.payloadsUpTo("text")).hasSize(1);
        assertThat(receiver.messages.get(0))
                .returns(Qos.AT_MOST_ONCE, Message::qos)
                .returns(true, Message::retain)
                .extracting(Message::properties)
                .usingRecursiveComparison()
                .isEqualTo(properties);
    }

    @Test
    void connectionsAndAttemptsEndIfTheServerIsKilled() {
        Peer connected = subscribed("bridge", "a");

        killServer();
        Peer late = new Peer(bridge("bridge", "a"));

        assertThat(result(connected.end)).isNotEmpty();
        assertThat(result(late.end)).isNotEmpty();
        assertThat(late.hasSession).isNotDone();
    }
}
