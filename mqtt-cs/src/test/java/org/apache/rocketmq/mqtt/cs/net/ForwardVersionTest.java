// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

final class ForwardVersionTest {
    private record Target(Forward forward, CompletableFuture<Forward> firstStarted) implements ForwardTarget {
        @Override
        public void start(SessionStore.Claim claim, Progress progress, boolean isResumed) {
            firstStarted.complete(forward);
        }

        @Override
        public CompletionStage<List<Answer>> send(List<Item> messages, Duration limit) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<Trial> test(Item message) {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            // it has no socket
        }
    }

    private static <T> T finish(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, SECONDS);
    }

    private static LongFunction<Forward> with(String filter) {
        URI url = URI.create("http://127.0.0.1/");
        return version ->
                new Forward("f", url, List.of(new TopicFilter(filter)), 1, "", "", version, Forward.Mode.BINARY, 1);
    }

    @Test
    void aGatewayThatHasMissedAChangeStartsOnlyTheNewVersion() throws Exception {
        FakePorts fakes = new FakePorts();
        StoredForwards stored = new StoredForwards(fakes.metadata);
        SingleNode duties = new SingleNode("here");
        CompletableFuture<Forward> firstStarted = new CompletableFuture<>();
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer server = new TestServer(settings, fakes.ports())) {
            server.start();
            Forwarding forwarding = server.mqtt.forward(stored, duties, forward -> new Target(forward, firstStarted));
            finish(stored.put(with("a/+")));
            finish(forwarding.reload());
            Forward changed = finish(stored.put(with("a/#")));

            duties.ready();

            assertThat(finish(firstStarted)).isEqualTo(changed);
        }
    }
}
