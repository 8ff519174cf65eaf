// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

final class ForwardDeletionTest {
    private static final class SilentTarget implements ForwardTarget {
        final CompletableFuture<Void> asked = new CompletableFuture<>();
        volatile boolean isClosed;

        @Override
        public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
            asked.complete(null);
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<Trial> test(Item message) {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private static void finish(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(60, SECONDS);
    }

    @Test
    void doesNotWaitForAReceiverThatNeverAnswers() throws Exception {
        FakePorts fakes = new FakePorts();
        StoredForwards stored = new StoredForwards(fakes.metadata);
        SilentTarget target = new SilentTarget();
        SingleNode duties = new SingleNode("here");
        duties.ready();
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer server = new TestServer(settings, fakes.ports())) {
            server.start();
            Forwarding forwarding = server.mqtt.forward(stored, duties, forward -> target);
            finish(stored.put(version -> new Forward(
                    "f",
                    URI.create("http://127.0.0.1/"),
                    List.of(new TopicFilter("a")),
                    1,
                    "",
                    "",
                    version,
                    Forward.Mode.STRUCTURED,
                    1)));
            finish(forwarding.reload());
            await().until(() ->
                    !forwarding.running().toCompletableFuture().join().isEmpty());
            finish(fakes.store.append(new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)));
            finish(target.asked);

            finish(stored.delete("f"));
            finish(forwarding.reload());

            assertThat(target.isClosed).isTrue();
            assertThat(forwarding.running().toCompletableFuture().join()).isEmpty();
        }
    }
}
