// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionChecksTest {
    private final Story story = new Story();

    @Test
    void excusesALostConnectionOnlyAtTheFailedGateway() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(GATEWAY_CRASHED, 0, 5);
        client.end(End.LOST, story.history.now());
        assertThat(story.findings()).containsExactly("connection-lost", "not-connected");
    }

    @Test
    void wantsAnswers() {
        Request request = story.publisher.ask("PUBLISH", false, story.history.now());
        assertThat(story.findings()).containsExactly("unanswered");
        request.answer(story.history.now());
        request.refused = true;
        assertThat(story.findings()).containsExactly("refused");
    }

    @Test
    void wantsPublishesToContinueWithoutMetadata() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, ANY, 10);
        Request subscribe = client.ask("SUBSCRIBE", true, story.history.now());
        story.pass(4);
        subscribe.answer(story.history.now());
        assertThat(story.findings()).isEmpty();
        Request publish = client.ask("PUBLISH", false, story.history.now());
        story.pass(4);
        publish.answer(story.history.now());
        assertThat(story.findings()).containsExactly("answer-late");
    }

    @Test
    void letsAQueueWaitOnlyForTheBrokerLinkOfItsHolder() {
        Connection client = story.subscriber(Profile.Protocol.AMQP, "$share/q/a/+", 1);
        story.fault(Disturbance.Kind.BROKER_FAILED, 0, 30);
        story.history.queueClaimed("q", "gateway-0");
        declareSlowly(client);
        assertThat(story.findings()).isEmpty();
        story.history.queueClaimed("q", "gateway-2");
        declareSlowly(client);
        assertThat(story.findings()).containsExactly("answer-late");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0, true"})
    void letsAMessageWaitForAWillWhoseGatewayLacksTheNameServer(int gateway, boolean isLate) {
        Connection client = withWill(0);
        story.fault(Disturbance.Kind.NAME_SERVER_FAILED, gateway, 10);
        publishSlowly(story.reconnect(client, End.CLOSED, 0));
        assertThat(story.findings().contains("answer-late")).isEqualTo(isLate);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0, true"})
    void letsAMessageWaitForTheWillOfTheConnectionBeforeTheLast(int gateway, boolean isLate) {
        Connection client = withWill(0);
        story.fault(Disturbance.Kind.NAME_SERVER_FAILED, gateway, 10);
        publishSlowly(story.reconnect(story.reconnect(client, End.CLOSED, 0), End.CLOSED, 0));
        assertThat(story.findings().contains("answer-late")).isEqualTo(isLate);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0, true"})
    void letsAMessageWaitForAWillThatACrashHasPassedToASickGateway(int crashed, boolean isLate) {
        Connection client = withWill(0);
        story.fault(GATEWAY_CRASHED, crashed, 0);
        story.fault(META_CUT, 0, 20);
        publishSlowly(story.reconnect(client, End.LOST, 6));
        assertThat(story.findings().contains("answer-late")).isEqualTo(isLate);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true"})
    void letsAMessageWaitAtAGatewayThatHasNotLearnedABoundary(int cutOff, boolean isLate) {
        story.fault(Disturbance.Kind.BOUNDARY_CHOSEN, ANY, 1);
        story.fault(META_CUT, cutOff, 20);
        story.pass(7);
        publishSlowly(story.publisher);
        assertThat(story.findings().contains("answer-late")).isEqualTo(isLate);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "2, true"})
    void letsARetainedMessageWaitForAnEarlierWriterThatLacksItsBroker(int cutOff, boolean isLate) {
        Connection client = story.subscriber("b/+", 1);
        story.fault(Disturbance.Kind.BROKER_FAILED, cutOff, 10);
        story.publish("a/1", 1).retain = true;
        Message later = story.history.newMessage(Message.Origin.CLIENT, client.client.name(), "a/1", 1);
        later.retain = true;
        later.attempt(client, story.history.now());
        publishSlowly(client);
        story.store(later);
        later.acknowledged = story.history.now();
        assertThat(story.findings().contains("answer-late")).isEqualTo(isLate);
    }

    private void declareSlowly(Connection client) {
        Request declare = client.ask("queue.declare", true, story.history.now());
        story.pass(4);
        declare.answer(story.history.now());
    }

    private void publishSlowly(Connection client) {
        Request publish = client.ask("PUBLISH", false, story.history.now());
        story.pass(4);
        publish.answer(story.history.now());
    }

    @Test
    void findsASecondConnection() {
        Connection client = story.subscriber("a/+", 1);
        story.reconnect(client, End.REPLACED, 0);
        story.pass(2);
        assertThat(story.findings()).isEmpty();
        story.ping(client);
        assertThat(story.findings()).containsExactly("two-connections");
    }

    @Test
    void excusesASecondConnectionOnlyIfNoGatewayCanTell() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, 1, 30);
        story.cut(1, 2, 30);
        story.reconnect(client, End.REPLACED, 12);
        story.pass(2);
        story.ping(client);
        assertThat(story.findings()).containsExactly("two-connections");
        story.cut(1, 0, 30);
        story.ping(client);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void wantsConnectionsToOutlastAFailureOfTheMetadata() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, ANY, 30);
        story.pass(20);
        story.reconnect(client, End.LOST, 0);
        assertThat(story.findings()).containsExactly("connection-lost");
        story.fault(META_CUT, 1, 30);
        Connection other = story.subscriber("a/+", 1);
        story.pass(20);
        long ended = story.history.now();
        story.reconnect(other, End.LOST, 0);
        assertThat(story.checks.judge().counts()).doesNotContainKey("connection-lost excused: LEASE_LOST");

        story.history.leaseEnds.add(new LeaseEnd("gateway-1", ended, ended));
        assertThat(story.checks.judge().counts()).containsEntry("connection-lost excused: LEASE_LOST", 1L);
    }

    @Test
    void acceptsTheEndOfALeaseThatOnlyTheNextLeaderCommits() {
        Connection client = story.subscriber("a/+", 1);
        long renewed = story.history.now();
        story.fault(META_CUT, client.gateway, 11);
        story.pass(10);
        story.fault(META_CUT, ANY, 31);
        story.pass(30);
        client.heard = story.history.now();
        story.history.leaseEnds.add(new LeaseEnd("gateway-" + client.gateway, renewed, story.history.now()));
        story.reconnect(client, End.LOST, 0);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsALostSession() {
        Connection client = story.subscriber("a/+", 1);
        story.reconnect(client, End.CLOSED, 1).sessionPresent = false;
        assertThat(story.findings()).containsExactly("session-lost");
    }

    @Test
    void findsASessionAfterItsExpiry() {
        story.reconnect(story.connect(Profile.of("brief", Profile.Protocol.MQTT5, 1, 8)), End.CLOSED, 20);
        assertThat(story.findings()).containsExactly("session-kept");
    }

    @Test
    void findsASessionAfterCleanStart() {
        story.reconnect(story.subscriber("a/+", 1), End.CLOSED, 1).cleanStart = true;
        assertThat(story.findings()).containsExactly("session-kept");
    }

    @Test
    void findsASessionAfterADisconnectWithExpiryZero() {
        Connection client = withWill(0);
        client.endsSession = true;
        story.reconnect(client, End.DISCONNECTED, 1);
        assertThat(story.findings()).containsExactly("session-kept");
    }

    @Test
    void wantsADelayedWillAtACleanStart() {
        Connection next = story.reconnect(withWill(10), End.CLOSED, 1);
        next.cleanStart = true;
        next.sessionPresent = false;
        assertThat(story.findings()).containsExactly("will-missing");
    }

    @Test
    void wantsNoWillOfAClientOfMqtt3ThatReturnsAfterALongDrain() {
        Story drain = new Story(Duration.ofSeconds(60));
        Connection client = drain.connect(new Profile("c", Profile.Protocol.MQTT3, 1, Profile.LASTING, 30, 20, 1, 0));
        client.will = drain.history.newMessage(Message.Origin.WILL, "c", "a/will", 1);
        client.will.attempt(client, client.opened);
        drain.fault(Disturbance.Kind.GATEWAY_STOPPED, client.gateway, 1);
        drain.pass(10);
        drain.ping(client);
        drain.reconnect(client, End.LOST, 0);
        assertThat(drain.findings()).doesNotContain("will-missing");
    }

    @Test
    void wantsAWillSoonAfterTheFaultThatHeldItUp() {
        Connection client = withWill(0);
        story.fault(Disturbance.Kind.BROKER_FAILED, ANY, 5);
        story.reconnect(client, End.CLOSED, 20);
        publishWill(client);
        assertThat(story.findings()).containsExactly("will-late");
    }

    @Test
    void letsAWillWaitBehindARepeatedMessageWhileAGatewayIsSilent() {
        Message message = story.publish("a/1", 2);
        story.pass(5);
        Connection client = withWill(0);
        story.cut(0, 2, 5);
        client.end(End.CLOSED, story.history.now());
        story.passMillis(1_600);
        publishWill(client);
        story.reconnect(client, End.CLOSED, 1);
        assertThat(story.findings()).containsExactly("will-late");

        message.attempt(client, client.ended);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void wantsAWillAfterTheMessagesOfItsConnection() {
        Connection client = withWill(0);
        Message message = story.history.newMessage(Message.Origin.CLIENT, client.client.name(), "a/1", 0);
        message.attempt(client, story.history.now());
        story.reconnect(client, End.CLOSED, 1);
        publishWill(client);
        story.store(message);
        assertThat(story.findings()).containsExactly("will-overtakes");
    }

    @ParameterizedTest
    @CsvSource({"2, false", "0, true"})
    void letsAWillOvertakeOnlyMessagesThatWaitLongForAnEarlierWill(int waitSeconds, boolean isFinding) {
        Connection first = withWill(0);
        story.fault(Disturbance.Kind.BROKER_FAILED, first.gateway, 10);
        Connection second = story.reconnect(first, End.LOST, 0);
        second.will = story.history.newMessage(Message.Origin.WILL, second.client.name(), "a/will", 1);
        second.will.attempt(second, second.opened);
        Message message = story.history.newMessage(Message.Origin.CLIENT, second.client.name(), "a/1", 0);
        message.attempt(second, story.history.now());
        story.reconnect(second, End.CLOSED, 1);
        publishWill(second);
        story.pass(waitSeconds);
        publishWill(first);
        story.store(message);
        assertThat(story.findings().contains("will-overtakes")).isEqualTo(isFinding);
    }

    @Test
    void wantsALeaseToEndInTimeUnlessTheLeaderFails() {
        story.history.leaseEnds.add(new LeaseEnd("gateway-1", 0, 11 * SECOND));
        story.fault(META_CUT, 1, 20);
        assertThat(story.findings()).containsExactly("lease-late");
        story.fault(META_CUT, ANY, 1);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsAWaitOfASecondInAHealthyCluster() {
        Request request = story.publisher.ask("PUBLISH", false, story.history.now());
        story.pass(1);
        request.answer(story.history.now());
        assertThat(story.findings()).containsExactly("publish-late");
    }

    @Test
    void wantsTheProgressOfAGatewayThatOnlyLacksTheMetadata() {
        Connection client = story.subscriber("a/+", 1);
        story.fault(META_CUT, 1, 20);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client);
        story.deliver(message, story.reconnect(client, End.CLOSED, 1));
        assertThat(story.findings()).containsExactly("repeated");
    }

    @Test
    void excusesOnlyTheCopyThatALinkHasHeld() {
        story.fault(Disturbance.Kind.BROKER_FAILED, 0, 10);
        long sent = story.history.now();
        story.pass(5);
        Message message = story.publish("a/1", 2);
        story.history.arrives("a", message.payload(), sent);
        story.store(message);
        assertThat(story.findings()).isEmpty();
        story.history.arrives("a", message.payload(), story.history.now());
        story.store(message);
        assertThat(story.findings()).containsExactly("stored-twice");
    }

    @Test
    void wantsAWillOnce() {
        Connection client = withWill(0);
        story.reconnect(client, End.CLOSED, 0);
        assertThat(story.findings()).containsExactly("will-missing");
        publishWill(client);
        assertThat(story.findings()).isEmpty();
        publishWill(client);
        assertThat(story.findings()).containsExactly("will-twice");
    }

    @Test
    void wantsAWillWithinTheLeaseAfterACrash() {
        Connection early = withWill(0);
        Connection late = withWill(0);
        story.fault(GATEWAY_CRASHED, 1, 30);
        story.reconnect(early, End.LOST, 0);
        story.reconnect(late, End.LOST, 10);
        publishWill(early);
        assertThat(story.findings()).containsExactly("will-missing");
        story.pass(3);
        publishWill(late);
        assertThat(story.findings()).containsExactly("will-late");
    }

    @Test
    void findsAWillAfterDisconnect() {
        Connection client = withWill(0);
        story.reconnect(client, End.DISCONNECTED, 1);
        publishWill(client);
        assertThat(story.findings()).containsExactly("false-will");
    }

    @Test
    void findsADelayedWillOfAClientThatIsBack() {
        Connection client = withWill(10);
        story.reconnect(client, End.CLOSED, 1);
        assertThat(story.findings()).isEmpty();
        publishWill(client);
        assertThat(story.findings()).containsExactly("will-early", "false-will");
    }

    private Connection withWill(int delaySeconds) {
        String name = "c" + story.history.sessions.size();
        Connection connection =
                story.connect(new Profile(name, Profile.Protocol.MQTT5, 1, Profile.LASTING, 10, 10, 1, delaySeconds));
        connection.will = story.history.newMessage(Message.Origin.WILL, name, "a/will", 1);
        connection.will.attempt(connection, connection.opened);
        return connection;
    }

    private void publishWill(Connection connection) {
        story.store(Objects.requireNonNull(connection.will));
    }
}
