// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBACK;
import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBCOMP;
import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBLISH_1;
import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBLISH_2;
import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBREC;
import static org.apache.rocketmq.mqtt.simulation.history.FlowPacket.Type.PUBREL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.FlowPacket;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.junit.jupiter.api.Test;

class FirmwareCheckTest {
    private final Story story = new Story();
    private final Connection device = story.subscriber("a/+", 2);

    private void flow(Connection connection, int id, FlowPacket.Type... types) {
        for (FlowPacket.Type type : types) {
            connection.flowPackets.add(new FlowPacket(type, id, story.history.now()));
        }
    }

    @Test
    void allowsTheRepeatsOfANewConnection_MQTT_4_4_0_1() {
        flow(device, 1, PUBLISH_2, PUBREC, PUBREL, PUBCOMP);
        flow(device, 2, PUBLISH_2, PUBREC);
        Connection resumed = story.reconnect(device, End.CLOSED, 1);
        flow(resumed, 1, PUBREL, PUBCOMP);
        flow(resumed, 2, PUBLISH_2, PUBREC, PUBREL, PUBCOMP);

        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsRepeatsOfQos2OnOneConnection() {
        story.fault(Disturbance.Kind.GATEWAY_CRASHED, 0, 1);
        flow(device, 1, PUBLISH_2, PUBLISH_2, PUBREC, PUBREL, PUBCOMP, PUBREL);

        assertThat(story.findings()).containsExactlyInAnyOrder("qos2-resent-on-connection", "pubrel-unknown");
    }

    @Test
    void findsAPacketIdOfQos2ThatOneConnectionUsesTwice() {
        flow(device, 1, PUBLISH_2, PUBREC, PUBREL, PUBCOMP, PUBLISH_2, PUBREC, PUBREL, PUBCOMP);

        assertThat(story.findings()).containsExactly("packet-id-reused");
    }

    @Test
    void findsAPubrelWhosePubcompWasRead() {
        flow(device, 1, PUBLISH_2, PUBREC, PUBREL, PUBCOMP);
        story.ping(device);
        flow(story.reconnect(device, End.CLOSED, 1), 1, PUBREL);
        assertThat(story.findings()).containsExactly("pubrel-unknown");
    }

    @Test
    void aCrashExcusesAPubrelWhosePubcompWasRead() {
        flow(device, 1, PUBLISH_2, PUBREC, PUBREL, PUBCOMP);
        story.ping(device);
        story.fault(Disturbance.Kind.GATEWAY_CRASHED, 1, 1);
        flow(story.reconnect(device, End.CLOSED, 1), 1, PUBREL);

        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsAPubrelWithoutAMessageAfterTheCrashOfAnIdleGateway() {
        story.deliver(story.publish("a/1", 2), device);
        story.fault(Disturbance.Kind.GATEWAY_CRASHED, 1, 1);
        Connection resumed = story.reconnect(device, End.CLOSED, 1);
        flow(resumed, 2, PUBREL);

        assertThat(story.findings()).contains("pubrel-unknown");
    }

    @Test
    void aCrashExcusesThePubrelOfAMessageThatMayHaveBeenSent() {
        story.publish("a/1", 2);
        story.fault(Disturbance.Kind.GATEWAY_CRASHED, 1, 1);
        flow(story.reconnect(device, End.CLOSED, 1), 2, PUBREL);

        assertThat(story.findings()).doesNotContain("pubrel-unknown");
    }

    @Test
    void findsAPacketIdThatIsNotReleased() {
        flow(device, 1, PUBLISH_2, PUBREC);
        flow(story.reconnect(device, End.CLOSED, 1), 1, PUBLISH_1);

        assertThat(story.findings()).containsExactly("packet-id-in-use");
    }

    @Test
    void findsMoreMessagesThanTheReceiveMaximum_MQTT5_3_3_4_9() {
        Connection small = story.subscriber(Profile.Protocol.MQTT5, "a/+", 2);
        IntStream.rangeClosed(1, 20).forEach(id -> flow(small, id, PUBLISH_2, PUBREC));
        flow(small, 1, PUBREL, PUBCOMP);
        flow(small, 21, PUBLISH_1);
        assertThat(story.findings()).isEmpty();

        flow(small, 22, PUBLISH_1);
        assertThat(story.findings()).containsExactly("window-exceeded");
    }

    @Test
    void theMessagesThatAClientOfMqtt3IgnoresLeaveItsWindow() {
        IntStream.rangeClosed(1, 32).forEach(id -> flow(device, id, PUBLISH_1));
        story.pass(30);
        IntStream.rangeClosed(33, 64).forEach(id -> flow(device, id, PUBLISH_1));
        assertThat(story.findings()).doesNotContain("window-exceeded");

        flow(device, 65, PUBLISH_1);
        assertThat(story.findings()).contains("window-exceeded");
    }

    @Test
    void findsTooManyMessagesBeforeTheFirstAnswer() {
        Connection resumed = story.reconnect(device, End.CLOSED, 1);
        Request subscribe = resumed.ask("SUBSCRIBE", true, story.history.now());
        IntStream.rangeClosed(1, 21).forEach(id -> flow(resumed, id, PUBLISH_1, PUBACK));
        subscribe.answer(story.history.now());

        assertThat(story.findings()).containsExactly("first-answer-buried");
    }

    @Test
    void findsAMessageBeforeItsSuback() {
        Subscription added = Story.session(device).subscribe("b/+", 1, device, story.history.now());
        story.deliver(story.publish("b/1", 1), device);
        added.granted = story.history.now();

        assertThat(story.findings()).contains("message-before-suback");
    }

    @Test
    void findsAnAnswerBeforeThePuback() {
        Connection service = story.subscriber("b/+", 1);
        Message report = story.history.newMessage(Message.Origin.CLIENT, device.client.name(), "b/1", 1);
        report.attempt(device, story.history.now());
        story.store(report);
        long early = story.history.now();
        story.deliver(report, service);
        story.deliver(story.publish("a/1", 1), device);

        report.acknowledged = story.history.now();
        assertThat(story.findings()).contains("answer-before-puback");

        report.acknowledged = early;
        assertThat(story.findings()).doesNotContain("answer-before-puback");
    }
}
