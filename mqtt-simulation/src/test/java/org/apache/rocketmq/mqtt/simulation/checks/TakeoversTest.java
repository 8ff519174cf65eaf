// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.STEPPED_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gateway 0 is sick. The publisher of the story is connected there, and subscribers to gateway 1. */
class TakeoversTest {
    private final Story story = new Story();

    private void subscribeSlowly(Connection client, int seconds) {
        Request subscribe = client.ask("SUBSCRIBE", true, story.history.now());
        story.pass(seconds);
        subscribe.answer(story.history.now());
    }

    private Message command() {
        Message message = story.history.newMessage(Message.Origin.SERVICE, "service", "a/1", 1);
        message.sent = story.history.now();
        story.store(message);
        message.acknowledged = story.history.now();
        return message;
    }

    private void expect(String kind, boolean isFound) {
        assertThat(story.findings()).isEqualTo(isFound ? List.of(kind) : List.of());
    }

    @ParameterizedTest
    @CsvSource({"14, false", "16, true", "59, true", "62, true"})
    void endsTheExcuseOfAnAnswerAfter15Seconds(int seconds, boolean isLate) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, 0, 60);
        subscribeSlowly(client, seconds);
        expect("answer-late", isLate);
    }

    @ParameterizedTest
    @CsvSource({"19, false", "21, true"})
    void allows20SecondsIfTheLeaderIsCutOff(int seconds, boolean isLate) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, 0, 60);
        story.fault(META_CUT, ANY, 3);
        subscribeSlowly(client, seconds);
        expect("answer-late", isLate);
    }

    @Test
    void keepsTheExcuseOfAFaultOfAll() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, ANY, 60);
        subscribeSlowly(client, 59);
        expect("answer-late", false);
    }

    @ParameterizedTest
    @CsvSource({"44, false", "46, true"})
    void countsFromTheEndOfASecondHostsFault(int seconds, boolean isLate) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, 0, 60);
        story.fault(GATEWAY_CRASHED, 2, 30);
        subscribeSlowly(client, seconds);
        expect("answer-late", isLate);
    }

    @ParameterizedTest
    @CsvSource({"META_CUT, 24, false", "META_CUT, 26, true", "GATEWAY_PAUSED, 59, false"})
    void givesARunningGateway25SecondsForItsOwnClients(Disturbance.Kind kind, int seconds, boolean isLate) {
        story.fault(kind, 0, 60);
        subscribeSlowly(story.publisher, seconds);
        expect("answer-late", isLate);
    }

    @ParameterizedTest
    @CsvSource({"0, 14, false", "0, 17, true", "30, 4, true", "60, 4, false"})
    void letsACommandWaitOnlyForTheTakeoverAndTheReturn(int sentAfter, int seconds, boolean isLate) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(BROKER_FAILED, 0, 60);
        story.pass(sentAfter);
        Message command = command();
        story.pass(seconds);
        story.deliver(command, client);
        expect("delivery-late", isLate);
    }

    @Test
    void doesNotCountAStepBackAsANewFault() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(BROKER_FAILED, 0, 60);
        Message command = command();
        story.pass(8);
        story.fault(STEPPED_BACK, 0, 54);
        story.pass(10);
        story.deliver(command, client);
        expect("delivery-late", true);
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT3, 14, group-late, false",
        "MQTT3, 17, group-late, true",
        "AMQP, 17, queue-late, true",
        "HTTP, 17, forward-late, true"
    })
    void wantsAGroupToMoveOn(Profile.Protocol protocol, int seconds, String kind, boolean isLate) {
        Connection member = story.subscriber(protocol, "$share/g/a/+", 1);
        story.fault(BROKER_FAILED, 0, 60);
        Message command = command();
        story.pass(seconds);
        story.deliver(command, member);
        expect(kind, isLate);
    }

    /** The gateway needs 20 s to notice the silent member, and stands still for 30 s. */
    @ParameterizedTest
    @CsvSource({"50, false", "56, true"})
    void doesNotCountAPauseAsTheSilenceOfAMember(int seconds, boolean isLate) {
        Connection member = story.subscriber(Profile.Protocol.AMQP, "$share/g/a/+", 1);
        story.reconnect(story.subscriber(Profile.Protocol.AMQP, "$share/g/a/+", 1), End.SILENT, 0);
        story.fault(Disturbance.Kind.GATEWAY_PAUSED, 1, 30);
        Message command = command();
        story.pass(seconds);
        story.deliver(command, member);
        expect("queue-late", isLate);
    }

    @Test
    void letsAMessageWaitBehindOthersOfItsGroup() {
        Connection member = story.subscriber("$share/g/a/+", 1);
        for (Message command : List.of(command(), command(), command())) {
            story.pass(2);
            story.deliver(command, member);
        }
        expect("group-late", false);
    }

    @ParameterizedTest
    @CsvSource({"14, false", "16, true"})
    void wantsTheInboundMessagesOfABridge(int seconds, boolean isLate) {
        Connection server = story.subscriber(Profile.Protocol.HTTP, "$oshare/bridge/a/+", 1);
        story.history.connections.remove(server);
        story.fault(BROKER_FAILED, 0, 60);
        Request inbound = server.ask("PUBLISH", false, story.history.now());
        story.pass(seconds);
        inbound.answered = story.history.now();
        expect("bridge-late", isLate);
    }

    @ParameterizedTest
    @CsvSource({"14, false", "16, true"})
    void wantsTheWillsOfTheSickGateway(int seconds, boolean isLate) {
        Connection client = story.connect(new Profile("c", Profile.Protocol.MQTT3, 0, 0, 30, 20, 1, 0));
        Message will = story.history.newMessage(Message.Origin.WILL, "c", "a/will", 1);
        will.attempt(client, client.opened);
        client.will = will;
        story.fault(BROKER_FAILED, 0, 60);
        client.end(End.CLOSED, story.history.now());
        story.pass(seconds);
        story.store(will);
        story.connect(client.client);
        expect("will-late", isLate);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true"})
    void excusesALostConnectionOnlyAtTheSickGateway(int gateway, boolean isFound) {
        Connection client = story.connect(Profile.of("c", Profile.Protocol.MQTT3, gateway, Profile.LASTING));
        story.fault(META_CUT, 0, 60);
        client.ask("SUBSCRIBE", true, story.history.now());
        story.pass(5);
        story.reconnect(client, End.LOST, 0);
        expect("connection-lost", isFound);
    }

    @Test
    void doesNotLetASickLeaderEndALease() {
        Connection client = story.subscriber("a/+", 1);
        long renewed = story.history.now();
        story.fault(META_CUT, ANY, 5);
        story.pass(8);
        story.history.leaseEnds.add(new LeaseEnd("gateway-1", renewed, story.history.now()));
        story.reconnect(client, End.LOST, 0);
        expect("connection-lost", true);
    }

    @ParameterizedTest
    @CsvSource({"30, true", "60, false"})
    void movesClientsAtMostOnceAMinute(int pause, boolean isFound) {
        for (String name : List.of("first", "second")) {
            Connection client = story.connect(Profile.of(name, Profile.Protocol.MQTT3, 2, Profile.LASTING));
            story.fault(BROKER_FAILED, 2, 10);
            story.fault(STEPPED_BACK, 2, 10);
            story.reconnect(client, End.LOST, pause);
        }
        expect("moved-again", isFound);
    }
}
