// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What sessions report of refused messages and of groups, for the diagnosis of deliveries. */
final class DeliveryEvidenceTest {

    private final List<String> omissions = new ArrayList<>();
    private final List<String> acknowledgements = new ArrayList<>();
    private final List<String> subscriptions = new ArrayList<>();
    private final TestGateway gateway = gateway();

    private final class Recorder implements Tracer, ClientEvents {
        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public void add(TraceStep step) {
            if (step.kind() == TraceStep.Kind.ACKNOWLEDGED) {
                acknowledgements.add(step.detail());
            }
        }

        @Override
        public void add(ClientEvent event) {}

        @Override
        public void omitted(ClientId client, OmittedMessages messages) {
            omissions.add(client + " " + messages.why() + " " + Integer.toHexString(messages.reasonCode()));
        }

        @Override
        public boolean areUsed() {
            return true;
        }

        @Override
        public void subscriptionStarted(ClientId client, boolean isStored, TopicFilter filter, StartPoint from) {
            subscriptions.add(client + " starts " + filter);
        }

        @Override
        public void subscriptionEnded(ClientId client, boolean isStored, TopicFilter filter) {
            subscriptions.add(client + " ends " + filter);
        }
    }

    private TestGateway gateway() {
        FakePorts fakes = new FakePorts();
        Recorder recorder = new Recorder();
        fakes.tracer = recorder;
        fakes.events = recorder;
        return new TestGateway(fakes, TestSettings.defaults());
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient subscribed(String filter) {
        TestClient client = connected(gateway, Bytes5.connect("c", Bytes5.maximumPacketSize(100)));
        client.send(Bytes5.subscribe(1, filter, 2));
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void reportsARefusalWithItsCode(int qos) {
        TestClient client = subscribed("a");
        gateway.store("a", "refused", qos);
        gateway.store("a", "accepted", 1);

        client.send(qos == 1 ? Bytes5.pubAck(1, 0x99) : Bytes5.pubRec(1, 0x99), Bytes5.pubAck(2, 0x10));

        assertThat(omissions).containsExactly("c REFUSED 99");
        assertThat(acknowledgements).containsExactly("refused: 0x99", "");
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }

    @Test
    void reportsForTheGroupWhatAMemberDoesNotTake() {
        TestClient client = subscribed("$oshare/g/a");
        gateway.store("a", "refused", 1);
        client.send(Bytes5.pubAck(1, 0x80));
        gateway.store("a", "x".repeat(200), 1);

        assertThat(omissions)
                .containsExactly("c REFUSED 80", "$share/g/a REFUSED 80", "$share/g/a LARGER_THAN_ACCEPTED 0");
    }

    @Test
    void reportsTheMembersTheStartAndTheEndOfAGroup() {
        subscribed("$queue/a").drop();
        assertThat(gateway.closeGroups()).isCompleted();

        assertThat(subscriptions)
                .containsExactly("c starts $queue/a", "$share/$queue/a starts a", "$share/$queue/a ends a");
    }
}
