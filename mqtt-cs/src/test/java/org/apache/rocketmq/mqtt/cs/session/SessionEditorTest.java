// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator moves a client behind a message that waits for it. */
final class SessionEditorTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @BeforeEach
    void storeAMessageForAnAbsentClient() {
        TestClient client = connect();
        client.received();
        client.subscribe("a", 1);
        client.drop();
        gateway.run();
        gateway.store("a", "old", 1);
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient connect() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        return client;
    }

    private CompletionStage<Void> moveToTheEnd() {
        QueueName queue = fakes.store.queueOf(new TopicFilter("a"));
        StartPoint end = fakes.store.recentPoint();
        return gateway.operations().move(new ClientId("c"), Map.of(queue, end), ClaimRequest.LONGEST);
    }

    @Test
    void movesAClientThatConnectsDuringTheMove() {
        fakes.claimAnswers.shut();
        CompletionStage<Void> moved = moveToTheEnd();
        connect();
        fakes.claimAnswers.open();
        gateway.run();

        assertThat(moved).isCompleted();
        TestClient back = connect();
        gateway.run();
        assertThat(back.received()).singleElement().asString().startsWith("CONNACK");
    }

    @Test
    void skipsAMessageThatTheClientDoesNotAcknowledge() {
        TestClient client = connect();
        gateway.pass(Duration.ofSeconds(2)); // the session stores what is in flight
        assertThat(client.received()).last().asString().contains("old");

        CompletionStage<Void> moved = moveToTheEnd();
        gateway.pass(Duration.ofMillis(100)); // the acknowledgement does not come
        assertThat(moved).isCompleted();

        TestClient back = connect();
        gateway.run();
        assertThat(back.received()).singleElement().asString().startsWith("CONNACK");
    }

    @Test
    void aSkipDoesNotRepeatWhatTheClientHasGotMeanwhile() {
        QueueName queue = fakes.store.queueOf(new TopicFilter("a"));
        StartPoint end = fakes.store.recentPoint();
        gateway.store("a", "new", 1);
        TestClient client = connect();
        gateway.run();
        assertThat(client.received()).last().asString().contains("new");
        client.send(Bytes.pubAck(1), Bytes.pubAck(2));

        CompletionStage<Void> skipped =
                gateway.operations().skip(new ClientId("c"), Map.of(queue, end), ClaimRequest.LONGEST);
        gateway.pass(Duration.ofMillis(100));

        assertThat(skipped).isCompleted();
        TestClient back = connect();
        gateway.run();
        assertThat(back.received()).singleElement().asString().startsWith("CONNACK");
    }

    @Test
    void createsNoSessionIfItHasJustEnded() {
        CompletionStage<Void> deleted = gateway.operations().forget(new ClientId("c"));
        CompletionStage<Void> moved = moveToTheEnd();
        gateway.run();

        assertThat(deleted).isCompleted();
        assertThat(moved).isCompletedExceptionally();
        assertThat(connect().received()).containsExactly("CONNACK 0");
    }

    @Test
    void failsIfTheMetadataDoesNotStoreTheMove() {
        fakes.writes.breakDown();
        CompletionStage<Void> moved = moveToTheEnd();
        gateway.run();
        fakes.writes.repair();

        assertThat(moved.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(GatewayException.class);
        TestClient back = connect();
        gateway.run();
        assertThat(back.received()).last().asString().contains("old");
    }
}
