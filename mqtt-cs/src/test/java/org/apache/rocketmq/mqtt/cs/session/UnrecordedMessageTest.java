// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client ends its session behind a message of QoS 2, and its next claim comes before the record of the packet id. */
final class UnrecordedMessageTest {

    private static final ClientId DEVICE = new ClientId("device");

    private final FakePorts fakes = new FakePorts();
    private final InMemoryCluster.Member nextNode = fakes.cluster.join("next");
    private final TestGateway old = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway next = new TestGateway(fakes, fakes.ports(nextNode), TestSettings.defaults());

    @BeforeEach
    void leavesWhileTheRecordWaits() {
        TestClient device = old.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        fakes.writes.shut();
        device.send(Bytes5.publish("b", "once", 2, 2), Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        fakes.metadata.claimedElsewhere(DEVICE, "here");
    }

    @AfterEach
    void releasesAllResources() {
        next.close();
        old.close();
    }

    private TestClient returns() {
        TestClient back = next.open();
        back.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device")));
        return back;
    }

    private List<String> storedInTheEnd() {
        fakes.writes.open();
        for (int i = 0; i < 6; i++) {
            old.pass(Duration.ofSeconds(1));
            next.pass(Duration.ofSeconds(1));
        }
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    @Test
    void itIsStoredIfTheNextConnectionLearnsOfTheEnd() {
        TestClient back = returns();

        assertThat(storedInTheEnd()).containsExactly("once");
        assertThat(back.received()).containsExactly("CONNACK 0");
    }

    @Test
    void theSessionEndsAlsoIfTheAnswerToTheTakeoverIsLost() {
        fakes.appends.shut();
        TestClient back = returns();
        old.run();
        fakes.cluster.kill("here");
        fakes.appends.open();

        assertThat(storedInTheEnd()).containsExactly("once");
        assertThat(back.received()).containsExactly("CONNACK 0");
    }

    @Test
    void itIsLeftToTheClientIfTheNextGatewayAsksButDoesNotConfirm() {
        nextNode.serve(Service.SESSION_END, (node, request) -> CompletableFuture.failedStage(new TimeoutException()));
        returns();

        assertThat(storedInTheEnd()).isEmpty();
    }

    @Test
    void itIsLeftToTheClientIfTheGatewaysAreApart() {
        fakes.cluster.cut("here", "next");
        returns();

        assertThat(storedInTheEnd()).isEmpty();
    }
}
