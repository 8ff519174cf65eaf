// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TraceTest {

    private static final ClientId C = new ClientId("c");
    private static final TopicName TOPIC = new TopicName("a/1");

    private final List<TraceStep> steps = new ArrayList<>();
    private final List<OmittedMessages> omissions = new ArrayList<>();
    private boolean isActive = true;
    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = gateway();

    private TestGateway gateway() {
        fakes.tracer = new Tracer() {
            @Override
            public boolean isActive() {
                return isActive;
            }

            @Override
            public void add(TraceStep step) {
                assertThat(isActive).isTrue();
                steps.add(step);
            }

            @Override
            public void omitted(ClientId client, OmittedMessages messages) {
                assertThat(client).isEqualTo(C);
                omissions.add(messages);
            }
        };
        return new TestGateway(fakes, TestSettings.defaults());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private void exchange() {
        TestClient client = gateway.connect("c");
        client.send(subscribe(1, "a/+", 1));
        client.send(publish("a/1", "x", 1, 9));
        client.send(pubAck(1));
    }

    @Test
    void reportsThePacketsOfMessages() {
        exchange();

        assertThat(steps)
                .containsExactly(
                        TraceStep.ofPublish(Kind.RECEIVED, C, TOPIC, Qos.AT_LEAST_ONCE, 9),
                        TraceStep.ofPublish(Kind.SENT, C, TOPIC, Qos.AT_LEAST_ONCE, 1),
                        TraceStep.ofAcknowledgement(C, 1));
    }

    @Test
    void reportsNothingWithoutATrace() {
        isActive = false;
        exchange();

        assertThat(steps).isEmpty();
    }

    @Test
    void tellsWhyAClientDoesNotGetAMessageAlsoWithoutATrace() {
        isActive = false;
        TestClient client = connected(gateway, Bytes5.connect("c", Bytes5.maximumPacketSize(40)));
        client.send(Bytes5.subscribe(1, "a/+", 1 | Bytes5.NO_LOCAL));
        client.send(Bytes5.publish("a/1", "own"));
        gateway.store("a/1", "x".repeat(50), 1);
        gateway.store("a/1", "accepted", 1);

        assertThat(omissions).extracting(OmittedMessages::why).containsExactly(Omission.LARGER_THAN_ACCEPTED);
    }

    @Test
    void tracesOwnMessagesWithoutRememberingThem() {
        resume().send(Bytes5.subscribe(1, "a/+", 1 | Bytes5.NO_LOCAL), Bytes5.publish("a/1", "own"));

        assertThat(steps).contains(TraceStep.of(Kind.NOT_SENT, C, "a/1", null, "own"));
        assertThat(omissions).isEmpty();
    }

    private TestClient resume() {
        return resume(1_000);
    }

    private TestClient resume(int maxPacketSize) {
        TestClient client = gateway.open();
        client.send(Bytes5.resume("c", Bytes5.sessionExpiry(60), Bytes5.maximumPacketSize(maxPacketSize)));
        return client;
    }

    private void subscribeAndLeave(int qos) {
        TestClient client = resume();
        client.send(Bytes5.subscribe(1, "a/+", qos));
        client.drop();
    }

    @Test
    void mergesConsecutiveOmissions() {
        subscribeAndLeave(1);
        for (int size : List.of(200, 200, 200, 1, 200)) {
            gateway.store("a/1", "x".repeat(size), 1);
        }
        resume(100);

        SharedQueue queue = fakes.store.queue(omissions.get(0).queue());
        assertThat(omissions).hasSize(2);
        assertThat(queue.fetch(0, 5).toCompletableFuture().join().messages())
                .map(each -> omissions.get(0).includes(queue.broker(), each.commitLogOffset()))
                .containsExactly(true, true, true, false, false);
    }

    @Test
    void remembersThatTheSubscriptionHadQos0() {
        subscribeAndLeave(0);
        gateway.store("a/1", "one", 1);
        gateway.store("a/1", "two", 0);
        resume();

        assertThat(omissions).extracting(OmittedMessages::why).containsExactly(Omission.AWAY_AT_QOS_0);
    }

    @Test
    void remembersAMessageThatCannotBeSentAgain() {
        subscribeAndLeave(1);
        gateway.store("a/1", "x".repeat(200), 1);
        resume().drop();
        resume(100);

        assertThat(omissions).extracting(OmittedMessages::why).containsExactly(Omission.NOT_REPEATED);
    }

    @Test
    void reportsWhyAClientWasRefused() {
        fakes.authenticator = credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
        gateway.open().send(connect("c"));

        assertThat(steps)
                .containsExactly(
                        TraceStep.of(Kind.REFUSED, C, "bad_credentials: bad user name or password, from 192.0.2.1"));
    }
}
