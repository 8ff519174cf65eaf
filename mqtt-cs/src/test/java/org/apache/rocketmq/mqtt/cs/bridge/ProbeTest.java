// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProbeTest {
    private final List<String> events = new ArrayList<>();

    private final class Recorded implements RemoteClient.Connection {
        @Override
        public CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
            events.add("subscribe");
            return new CompletableFuture<>();
        }

        @Override
        public CompletionStage<Optional<String>> publish(Message message) {
            events.add("publish");
            return new CompletableFuture<>();
        }

        @Override
        public void close(boolean endsSession) {
            events.add(endsSession ? "end the session" : "keep the session");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void asksForTheExpiryOfTheBridgeAcknowledgesNothingAndEndsOnlyItsOwnSession(boolean hasSession) {
        RemoteClient remote = (url, bridge, purpose, listener) -> {
            events.add(purpose.name());
            listener.connected(hasSession);
            listener.received(
                    new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null),
                    null,
                    () -> events.add("acknowledge"));
            return new Recorded();
        };

        assertThat(Probe.of(remote, URI.create("mqtt://other.invalid"), null))
                .isCompletedWithValue(new Probe.Result(hasSession, null));
        assertThat(events).containsExactly("MESSAGES", hasSession ? "keep the session" : "end the session");
    }
}
