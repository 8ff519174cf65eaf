// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.session.publish.MessageHold;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client reconnects at once: its will is delivered before its new messages. */
final class WillOrderTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient watcher = gateway.connect("watcher");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private static byte[] device() {
        return connect("MQTT", 4, 0x26, 0, text("device"), text("status"), text("offline"));
    }

    private TestClient back() {
        TestClient back = gateway.open();
        back.send(device());
        return back;
    }

    private void publishOnline(TestClient device) {
        device.send(frame(0x31, text("status"), utf8("online")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void searchesForTheWillOfADeadNodeOnlyIfAnotherMayHaveStoredIt(boolean isUntried) {
        watcher.subscribe("status", 0);
        ClientId device = new ClientId("device");
        fakes.metadata.claim(
                device, true, new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false));
        if (isUntried) {
            fakes.untriedWills.add(device);
        }
        gateway.publishDueWills();

        fakes.metadata.nodeDied();
        gateway.run();

        assertThat(watcher.received()).containsExactly("PUBLISH q0 status offline");
        assertThat(fakes.lookedFor).hasValue(isUntried ? 0 : 1);
    }

    @Test
    void searchesForTheWillOfADeadNodeIfTheLeaseIsInDoubtDuringTheFirstAttempt() {
        watcher.subscribe("status", 0);
        ClientId device = new ClientId("device");
        fakes.metadata.claim(
                device, true, new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false));
        fakes.untriedWills.add(device);
        gateway.publishDueWills();
        fakes.appends.shut();
        fakes.metadata.nodeDied();
        gateway.run();

        fakes.member.leaseIsSure(false);
        fakes.appends.open();
        gateway.run();
        assertThat(watcher.received()).isEmpty();
        fakes.member.leaseIsSure(true);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(watcher.received()).containsExactly("PUBLISH q0 status offline");
        assertThat(fakes.lookedFor).hasValue(1);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void searchesForTheWillOfADeadNodeIfTheLeaseWasLostWhileTheFirstAttemptWaited() {
        ClientId device = new ClientId("device");
        fakes.metadata.claim(
                device, true, new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false));
        fakes.untriedWills.add(device);
        gateway.publishDueWills();
        fakes.appends.shut();
        fakes.metadata.nodeDied();
        gateway.run();

        fakes.metadata.takenForDead(); // the node has a new lease before the store asks for its permission
        fakes.appends.open();
        gateway.run();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.lookedFor).hasValue(1);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void publishesAllOfManyWillsOfADeadNode() {
        watcher.subscribe("status", 0);
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("offline"), Qos.AT_MOST_ONCE, false);
        int count = 2 * DueWillQueue.AT_ONCE + 1;
        for (int i = 0; i < count; i++) {
            fakes.metadata.claim(new ClientId("device-" + i), true, will);
        }
        gateway.publishDueWills();

        fakes.metadata.nodeDied();
        gateway.run();

        assertThat(watcher.received()).hasSize(count).containsOnly("PUBLISH q0 status offline");
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesWaitForTheWillOfTheLastConnectionHoweverLongItTakes(boolean isReplaced) {
        watcher.subscribe("status", 0);
        TestClient device = gateway.connect(device());
        fakes.appends.shut();
        if (!isReplaced) {
            device.drop();
        }
        TestClient back = back();
        assertThat(back.received()).containsExactly("CONNACK 0");

        publishOnline(back);
        back.send(publish("status", "ready", 1, 1));
        gateway.pass(Duration.ofSeconds(20));
        assertThat(fakes.appends.size()).as("only the will").isOne();
        fakes.appends.fail(0);
        fakes.appends.open();
        gateway.pass(Duration.ofSeconds(2));

        assertThat(watcher.payloads()).containsExactly("offline", "online", "ready");
        assertThat(back.received()).containsExactly("PUBACK 1");
        assertThat(fakes.metadata.due()).isEmpty();
        assertRetains("online");
    }

    @Test
    void heldMessagesOutlastTheirConnection() {
        watcher.subscribe("status", 0);
        TestClient back = backBeforeItsWill();

        publishOnline(back);
        back.send(disconnect());
        fakes.appends.open();
        gateway.run();

        assertThat(watcher.payloads()).containsExactly("offline", "online");
        assertRetains("online");
    }

    @Test
    void theNextWillFollowsTheHeldMessages() {
        watcher.subscribe("status", 0);
        TestClient back = backBeforeItsWill();

        publishOnline(back);
        back.drop();
        fakes.appends.open();
        gateway.run();

        assertThat(watcher.payloads()).containsExactly("offline", "online", "offline");
        assertRetains("offline");
    }

    @Test
    void theWillOfAReplacedConnectionFollowsItsHeldMessages() {
        watcher.subscribe("status", 0);
        backBeforeItsWill().send(publish("status", "second"));

        back().send(publish("status", "third"));
        fakes.appends.open();
        gateway.run();

        assertThat(watcher.payloads()).containsExactly("offline", "second", "offline", "third");
        assertThat(fakes.meters.gauge("mqtt_connections_awaiting_will")).isZero();
    }

    @Test
    void heldMessagesOfAClosedConnectionFailWhenTheWillCannotBeStored() {
        TestClient back = backBeforeItsWill();
        publishOnline(back);
        back.send(disconnect());

        gateway.pass(MessageHold.LONGEST_AFTER_END.plusSeconds(1));

        assertThat(fakes.meters.discarded("store_failed")).isOne();
        assertThat(fakes.appends.size()).as("only the will").isOne();
        fakes.appends.open();
    }

    @Test
    void aClientThatSubscribesAfterATakeoverDoesNotGetItsOldWill() {
        byte[] withWill = connect("MQTT", 4, 0x06, 0, text("device"), text("status"), text("offline"));
        watcher.subscribe("status", 0);
        gateway.open().send(withWill);
        fakes.appends.shut();
        TestClient back = gateway.connect("device");

        back.send(subscribe(1, "commands", 0), subscribe(2, "status", 0));
        assertThat(back.received()).singleElement().asString().startsWith("SUBACK");
        fakes.appends.open();
        gateway.run();

        assertThat(back.received()).singleElement().asString().startsWith("SUBACK");
        assertThat(watcher.received()).containsExactly("PUBLISH q0 status offline");
    }

    @Test
    void aSessionThatIsTakenOverDoesNotGetItsOldWillWithQos0() {
        byte[] stored = connect("MQTT", 4, 0x04, 0, text("device"), text("status"), text("offline"));
        watcher.subscribe("status", 0);
        gateway.connect(stored).subscribe("status", 0);
        fakes.appends.shut();
        TestClient back = gateway.open();

        back.send(stored);
        fakes.appends.open();
        gateway.run();

        assertThat(back.received()).singleElement().asString().startsWith("CONNACK");
        assertThat(watcher.received()).containsExactly("PUBLISH q0 status offline");
    }

    private TestClient backBeforeItsWill() {
        TestClient device = gateway.connect(device());
        fakes.appends.shut();
        device.drop();
        return back();
    }

    private void assertRetains(String payload) {
        TestClient late = gateway.connect("late");
        late.send(subscribe(1, "status", 0));
        assertThat(late.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain status " + payload);
    }

    private TestClient resumeBeforeItsWill(String filter) {
        byte[] stored = connect("MQTT", 4, 0x04, 0, text("device"), text("status"), text("offline"));
        gateway.connect(stored).subscribe(filter, 0);
        fakes.appends.shut();
        TestClient back = gateway.open();
        back.send(stored);
        return back;
    }

    @Test
    void aSessionThatDoesNotSubscribeToItsWillIsResumedAtOnce() {
        assertThat(resumeBeforeItsWill("commands").received()).containsExactly("CONNACK 0 present");
        fakes.appends.open();
    }

    @Test
    void aSessionThatEndsWhileItWaitsForItsWillIsNotResumed() {
        TestClient back = resumeBeforeItsWill("status");
        fakes.ends.shut();

        back.drop();
        fakes.appends.open();
        gateway.run();

        assertThat(fakes.ends.size()).isZero();
    }

    @Test
    void theWillOfAReplacedConnectionFollowsMessagesThatAreHeldLongerThanTheTakeover() {
        watcher.subscribe("status", 0);
        byte[] notRetained = Bytes.connectWithWill("device", "status", "offline");
        fakes.appends.shut();
        gateway.connect(notRetained).drop();
        gateway.connect(notRetained).send(publish("status", "second"));
        TestClient third = gateway.open();
        third.send(notRetained);
        gateway.pass(Duration.ofSeconds(1));
        gateway.pass(Duration.ofSeconds(1));
        assertThat(third.received()).containsExactly("CONNACK 0");

        fakes.appends.open();
        gateway.run();

        assertThat(watcher.payloads()).containsExactly("offline", "second", "offline");
    }
}
