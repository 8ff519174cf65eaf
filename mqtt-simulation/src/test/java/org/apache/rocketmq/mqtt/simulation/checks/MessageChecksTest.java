// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.simulation.history.Change;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Receipt;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageChecksTest {
    private final Story story = new Story();

    @Test
    void waitsForAnAcknowledgedMessage() {
        Connection client = story.subscriber("a/+", 1);
        story.history.calm = story.history.now();
        story.pass(5);
        Message message = story.publish("a/1", 1);
        assertThat(story.findings()).containsExactly("lost");
        assertThat(story.checks.isSettled()).isFalse();
        story.deliver(message, client);
        assertThat(story.findings()).isEmpty();
        assertThat(story.checks.isSettled()).isTrue();
    }

    @Test
    void excusesOnlyTheLossOfADestroyedMessageOfAGatewayThatCrashed() {
        story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.fault(BROKER_FAILED, ANY, 5);
        assertThat(story.findings()).containsExactly("lost");
        story.history.lost("a", message.payload(), true);
        assertThat(story.findings()).containsExactly("not-stored", "lost");
        story.history.destroyed(message.payload());
        assertThat(story.findings()).containsExactly("not-stored", "lost");
        story.fault(GATEWAY_CRASHED, ANY, 5);
        assertThat(story.findings()).isEmpty();
        assertThat(story.checks.judge().counts())
                .containsEntry("lost judged", 1L)
                .containsEntry("lost excused: BROKER_LOST_MESSAGE", 1L);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10, false"})
    void onlyAMessageThatIsRetainedSoonSupersedesThatOfAService(int secondsLater, boolean isExcused) {
        Connection client = story.subscriber("a/+", 1);
        Message command = story.history.newMessage(Message.Origin.SERVICE, "service", "a/1", 1);
        command.retain = true;
        command.sent = story.history.now();
        command.acknowledged = story.history.now();
        story.store(command);
        story.pass(secondsLater);
        Message state = story.publish("a/1", 1);
        state.retain = true;
        story.deliver(state, client);

        assertThat(story.findings().contains("lost")).isEqualTo(!isExcused);
    }

    @Test
    void owesQos0OnlyToTheConnectionOfItsTime() {
        Connection client = story.subscriber("a/+", 1);
        story.publish("a/1", 0);
        assertThat(story.findings()).containsExactly("lost-qos0");
        story.reconnect(client, End.CLOSED, 0);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsAGapInASessionThatHasEnded() {
        Connection client = story.subscriber("a/+", 1);
        story.publish("a/1", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client);
        Story.session(client).ended = story.history.now();
        assertThat(story.findings()).containsExactly("skipped");
    }

    @Test
    void findsALateDelivery() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.pass(4);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("delivery-late");
    }

    @Test
    void waitsForAClientThatHasNotNoticedTheEndOfTheFront() {
        Connection client = story.connect(Profile.of("c", Profile.Protocol.MQTT3, ANY, Profile.LASTING));
        Story.session(client).subscribe("a/+", 1, client, story.history.now()).granted = story.history.now();
        story.fault(Disturbance.Kind.FRONT_FAILED, ANY, 2);
        Message message = story.publish("a/1", 1);
        story.pass(14);
        story.deliver(message, story.reconnect(client, End.LOST, 0));
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void waitsForAMemberThatHasNotNoticedTheEndOfItsGateway() {
        Connection member = story.subscriber("$share/g/a/+", 1);
        story.fault(GATEWAY_CRASHED, member.gateway, 2);
        Message message = story.publish("a/1", 1);
        story.pass(14);
        story.deliver(message, story.reconnect(member, End.LOST, 0));
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void owesOldMessagesToAReplay() {
        story.publish("a/1", 1);
        story.subscriber("a/#", 1);
        assertThat(story.findings()).isEmpty();
        story.subscriber("$s/earliest/a/#", 1);
        assertThat(story.findings()).containsExactly("lost");
    }

    @Test
    void excusesARepeatAfterACrashOfTheOwnGateway() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client);
        story.fault(GATEWAY_CRASHED, 0, 5);
        story.deliver(message, story.reconnect(client, End.CLOSED, 0));
        assertThat(story.findings()).containsExactly("repeated");
        Message next = story.publish("a/2", 1);
        Connection second = Objects.requireNonNull(client.next);
        story.deliver(next, second);
        story.fault(GATEWAY_CRASHED, 2, 5);
        story.deliver(next, story.reconnect(second, End.LOST, 0));
        assertThat(story.checks.judge().counts()).containsEntry("repeated excused: GATEWAY_AWAY", 1L);
    }

    @Test
    void findsARepeatFromBeforeTheLastCommitInterval() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client);
        story.passMillis(1_200);
        story.fault(GATEWAY_CRASHED, 1, 5);
        story.deliver(message, story.reconnect(client, End.LOST, 0));
        assertThat(story.findings()).containsExactly("repeated");
    }

    @Test
    void excusesARepeatIfTheNextGatewayStartsAfterTheEndOfTheLease() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.fault(Disturbance.Kind.META_CUT, 1, 20);
        story.deliver(message, client);
        story.fault(GATEWAY_CRASHED, 2, 11);
        story.pass(10);
        story.deliver(message, story.reconnect(client, End.CLOSED, 2));
        assertThat(story.findings()).containsExactly("repeated");

        story.history.leaseEnds.add(new LeaseEnd("gateway-1", message.sent, client.ended));
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsQos2TwiceDespiteACrash() {
        Connection client = story.subscriber("a/+", 2);
        Message message = story.publish("a/1", 2);
        story.deliver(message, client);
        story.fault(GATEWAY_CRASHED, 1, 5);
        story.deliver(message, story.reconnect(client, End.LOST, 0));
        assertThat(story.findings()).containsExactly("qos2-twice");
    }

    @Test
    void wantsAnUnacknowledgedMessageAgainWithDup() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client).acknowledged = NEVER;
        Connection next = story.reconnect(client, End.CLOSED, 0);
        assertThat(story.findings()).containsExactly("not-resent");
        Delivery again = story.deliver(message, next);
        assertThat(story.findings()).containsExactly("resend-changed");
        again.dup = true;
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void takesNoLatePingRespOfTheFrontAsProofOfAnAcknowledgement() {
        Connection client = story.connect(
                Profile.of("fronted", Profile.Protocol.MQTT3, Connection.UNKNOWN_GATEWAY, Profile.LASTING));
        Delivery first = new Delivery(story.publish("a/1", 1), client, 1, story.history.now());
        first.acknowledged = story.history.now();
        Request late = client.ask("PINGREQ", false, story.history.now());
        story.pass(1);
        late.answer(story.history.now());
        assertThat(first.isConfirmed()).isFalse();

        story.ping(client);
        assertThat(first.isConfirmed()).isTrue();
    }

    @Test
    void findsDisorderAcrossTopics() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(story.publish("a/2", 1), client);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("out-of-order");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void letsTheNextConnectionOvertakeOnlyASendThatWasOnItsWay(boolean wasOnItsWay, int findings) {
        Connection client = story.subscriber("a/+", 0);
        story.fault(BROKER_FAILED, 0, 10);
        Message first = story.history.newMessage(Message.Origin.CLIENT, "publisher", "a/1", 0);
        first.attempt(story.publisher, story.history.now());
        story.ping(story.publisher);
        Connection next = story.reconnect(story.publisher, End.CLOSED, 1);
        Message second = story.history.newMessage(Message.Origin.CLIENT, "publisher", "a/1", 0);
        second.attempt(next, story.history.now());
        story.store(second);
        story.deliver(second, client);
        story.pass(2);
        story.history.arrives("a", first.payload(), wasOnItsWay ? first.sent : story.history.now());
        story.store(first);
        story.deliver(first, client);
        assertThat(story.findings()).filteredOn("out-of-order"::equals).hasSize(findings);
    }

    @Test
    void acceptsTheSecondCopyOfAMessageWhoseFirstWasLostAtQos0() {
        Connection client = story.subscriber("a/1", 0);
        Session session = Story.session(client);
        session.subscribe("b/1", 1, client, story.history.now()).granted = story.history.now();
        Message message = story.publish("a/1", 1);
        Message later = story.publish("b/1", 1);
        Connection next = story.reconnect(client, Connection.End.CLOSED, 0);
        session.subscribe("a/+", 1, next, story.history.now()).granted = story.history.now();
        message.attempt(story.publisher, story.history.now());
        story.store(message);
        story.deliver(later, next);
        story.deliver(message, next);
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void acceptsTheSecondCopyOfAMessageWhoseFirstHasExpired() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        Message later = story.publish("a/2", 1);
        story.pass(2);
        message.attempt(story.publisher, story.history.now());
        story.store(message);
        story.deliver(later, client);
        story.deliver(message, client);

        message.expirySeconds = 3;
        assertThat(story.findings()).containsExactly("out-of-order");
        message.expirySeconds = 1;
        assertThat(story.findings()).isEmpty();
    }

    @Test
    void findsAMessageWithoutAFilter() {
        Connection client = story.subscriber("a/+", 1);
        story.deliver(story.publish("b/1", 1), client);
        assertThat(story.findings()).containsExactly("not-subscribed");
    }

    @Test
    void findsAnOldMessageWithTooHighAQos() {
        Message message = story.publish("a/1", 2);
        Connection client = story.subscriber("a/+", 1);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("older-than-subscription", "wrong-qos");
    }

    @ParameterizedTest
    @CsvSource({"true, 0, false", "true, 500, true", "false, 0, true"})
    void excusesTheRepeatOfAServiceOnlyIfItsEntryMayBeUnconfirmed(boolean hasFailed, int millis, boolean isFound) {
        Connection client = story.subscriber("a/+", 1);
        if (hasFailed) {
            story.fault(BROKER_FAILED, ANY, 5);
        }
        Message command = story.history.newMessage(Message.Origin.SERVICE, "service", "a/1", 1);
        command.sent = story.history.now();
        story.store(command);
        story.history.storedAt("broker-a", command.payload());
        command.acknowledged = story.history.now();
        story.pass(1);
        story.history.storedAt("broker-a", command.payload());
        story.history.listed(command.payload());
        story.passMillis(millis);
        story.deliver(command, client);
        story.pass(1);
        story.deliver(command, client);

        assertThat(story.findings().contains("repeated")).isEqualTo(isFound);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void anUnfinishedSubscriptionMayGetOnlyAMessageThatStillWaitedAtTheEnd(boolean wasListed) {
        Message message = story.publish("a/1", 0);
        if (wasListed) {
            story.history.listed(message.payload());
        }
        Story.session(story.publisher).subscribe("a/+", 0, story.publisher, story.history.now());
        story.pass(1);
        Connection resumed = story.reconnect(story.publisher, End.LOST, 0);
        if (!wasListed) {
            story.history.listed(message.payload());
        }
        story.deliver(message, resumed);

        assertThat(story.findings().contains("older-than-subscription")).isEqualTo(wasListed);
    }

    @Test
    void findsAnExpiredMessage() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        message.expirySeconds = 1;
        story.pass(10);
        assertThat(story.findings()).isEmpty();
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("expired");
    }

    @Test
    void wantsQos2StoredOnce() {
        Message message = story.publish("a/1", 2);
        story.store(message);
        assertThat(story.findings()).containsExactly("stored-twice");
        message.stored.clear();
        assertThat(story.findings()).containsExactly("not-stored");
    }

    @Test
    void findsAnIgnoredPublish() {
        story.publish("a/1", 0).stored.clear();
        story.ping(story.publisher);
        assertThat(story.findings()).containsExactly("publish-ignored");
    }

    @Test
    void letsATakeoverWithdrawAMessageBehindARepeatedMessageOfQos2() {
        Connection first = story.subscriber("b/+", 1);
        Message repeated = story.history.newMessage(Message.Origin.CLIENT, first.client.name(), "a/1", 2);
        repeated.attempt(first, story.history.now());
        Connection second = story.reconnect(first, End.CLOSED, 0);
        Message later = story.history.newMessage(Message.Origin.CLIENT, first.client.name(), "a/1", 1);
        long sent = story.history.now();
        later.attempt(second, sent);
        story.reconnect(second, End.DISCONNECTED, 0);
        assertThat(story.findings()).contains("publish-ignored");

        repeated.attempt(second, sent);
        assertThat(story.findings()).doesNotContain("publish-ignored");
    }

    @Test
    void wantsADelayedMessageAtItsTime() {
        Message message = story.publish("a/1", 1);
        message.delaySeconds = 5;
        assertThat(story.findings()).containsExactly("delayed-early");
        message.stored.clear();
        story.pass(9);
        story.store(message);
        assertThat(story.findings()).containsExactly("delayed-late");
    }

    @Test
    void wantsTheLatestRetainedMessage() {
        Message message = story.publish("a/1", 1);
        message.retain = true;
        story.publish("a/1", 1).retain = true;
        Connection client = story.subscriber("a/+", 1);
        story.deliver(message, client).retained = true;
        assertThat(story.findings()).containsExactly("retained-stale", "retained-missing");
    }

    @Test
    void wantsEachMessageAtOneMember() {
        Connection client = story.subscriber("$share/g/a/+", 1);
        Connection other = story.subscriber("$share/g/a/+", 1);
        Message message = story.publish("a/1", 1);
        assertThat(story.findings()).containsExactly("group-lost");
        story.deliver(message, client);
        assertThat(story.findings()).isEmpty();
        story.deliver(message, other);
        assertThat(story.findings()).containsExactly("group-repeated");
    }

    @Test
    void acceptsARepeatInAGroupOnlyAtTheEndOfTheLeaseOfAGatewayThatStepsBack() {
        Connection client = story.subscriber("$share/g/a/+", 1);
        story.fault(Disturbance.Kind.STEPPED_BACK, 2, 30);
        Message message = story.publish("a/1", 1);
        story.deliver(message, client);
        story.history.joined("gateway-2");
        story.deliver(message, client);
        assertThat(story.findings()).isEmpty();

        story.pass(3);
        Message later = story.publish("a/1", 1);
        story.deliver(later, client);
        story.deliver(later, client);
        assertThat(story.findings()).containsExactly("group-repeated");
    }

    @Test
    void findsDisorderInAnOrderedGroup() {
        Connection client = story.subscriber("$oshare/g/a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(story.publish("a/1", 1), client);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("group-out-of-order");
    }

    @Test
    void wantsARepeatOfAQueueMarked() {
        Connection client = story.subscriber(Profile.Protocol.AMQP, "$share/q/a/+", 1);
        Message message = story.publish("a/1", 1);
        assertThat(story.findings()).containsExactly("queue-lost");
        story.deliver(message, client);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("queue-repeated", "queue-repeat-unmarked");
    }

    @Test
    void wantsTheReceiptOfTheRightClient() {
        Connection client = story.subscriber("a/+", 1);
        Message message = story.publish("a/1", 1);
        message.wantsReceipt = true;
        story.deliver(message, client);
        message.receipts.add(new Receipt("other", "acknowledged", story.history.now()));
        assertThat(story.findings()).containsExactly("receipt-missing", "false-receipt");
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "20, 1"})
    void aFaultOnlyPostponesTheTimeLimit(int seconds, int findings) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(Disturbance.Kind.BROKER_FAILED, Disturbance.ANY, 3);
        Message message = story.publish("a/1", 1);
        story.pass(seconds);
        story.deliver(message, client);
        assertThat(story.findings()).filteredOn("delivery-late"::equals).hasSize(findings);
    }

    @ParameterizedTest
    @CsvSource({"broker-b, 0", "broker-a, 1"})
    void aFailedBrokerExcusesDisorderOnlyIfTheTopicHasMoved(String secondBroker, int findings) {
        Connection client = story.subscriber("a/+", 1);
        story.fault(Disturbance.Kind.BROKER_FAILED, Disturbance.ANY, 3);
        Message first = story.publish("a/1", 1);
        Message second = story.publish("a/1", 1);
        story.history.storedAt("broker-a", first.payload());
        story.history.storedAt(secondBroker, second.payload());
        story.deliver(second, client);
        story.deliver(first, client);
        assertThat(story.findings()).filteredOn("out-of-order"::equals).hasSize(findings);
    }

    @Test
    void wantsDeliveriesToContinueWithoutMetadata() {
        Connection client = story.subscriber("a/+", 1);
        story.pass(2);
        story.fault(Disturbance.Kind.META_CUT, 0, 10);
        Message message = story.publish("a/1", 1);
        story.pass(4);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("delivery-late");
    }

    @Test
    void wantsTheQosOfAChangedSubscription() {
        Connection client = story.subscriber("a/+", 2);
        Change change = new Change(1, client, story.history.now());
        Story.session(client).subscriptions.get(0).changes.add(change);
        story.deliver(story.publish("a/1", 2), client);
        assertThat(story.findings()).isEmpty();
        change.granted = story.history.now();
        story.deliver(story.publish("a/1", 2), client);
        assertThat(story.findings()).containsExactly("wrong-qos");
    }

    @Test
    void findsQos0FromAnAbsence() {
        Connection client = story.subscriber("a/+", 1);
        story.deliver(story.publish("a/1", 0), story.reconnect(client, End.CLOSED, 1));
        assertThat(story.findings()).containsExactly("qos0-kept");
    }

    @Test
    void findsDisorderInAQueue() {
        Connection client = story.subscriber(Profile.Protocol.AMQP, "$share/q/a/+", 1);
        Message message = story.publish("a/1", 1);
        story.deliver(story.publish("a/2", 1), client);
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("queue-out-of-order");
    }

    @Test
    void wantsADeadLetterOnlyOfARejectedMessage() {
        Connection client = story.subscriber(Profile.Protocol.AMQP, "$share/q/a/+", 1);
        Message message = story.publish("a/1", 1);
        message.rejected = true;
        story.deliver(message, client);
        assertThat(story.findings()).containsExactly("dead-letter-missing");
        story.history.stored("MQTT_CLIENT_RETRY", Map.of("deadReason", "rejected"), message.payload());
        assertThat(story.findings()).isEmpty();
        message.rejected = false;
        assertThat(story.findings()).containsExactly("false-dead-letter");
    }

    @ParameterizedTest
    @CsvSource({"true, true, true, 0", "true, false, true, 1", "false, true, true, 1", "true, true, false, 1"})
    void allowsAParcelToArriveAfterItsRedeliveryOnlyOnABrokenPath(
            boolean isCut, boolean isRedelivered, boolean isClosed, int findings) {
        Connection late = story.connect(Profile.of("parcels1", Profile.Protocol.AMQP, 1, 0));
        Connection other = story.connect(Profile.of("parcels2", Profile.Protocol.AMQP, 2, 0));
        Parcel parcel = story.history.newParcel(Parcel.Way.DIRECT, other);
        parcel.sent = story.history.now();
        if (isCut) {
            story.fault(Disturbance.Kind.CLIENTS_CUT, 1, 23);
        }
        story.pass(20);
        parcel.arrivals.add(new Parcel.Arrival(Parcel.SPARE, isRedelivered, other, story.history.now()));
        story.pass(3);
        parcel.arrivals.add(new Parcel.Arrival(Parcel.SPARE, false, late, story.history.now()));
        if (isClosed) {
            late.ended = story.history.now();
        }

        assertThat(story.findings()).filteredOn("parcel-repeated"::equals).hasSize(findings);
    }

    @Test
    void wantsAReceiptForAnUnknownClient() {
        story.publish("a/p2p/unknown", 1).wantsReceipt = true;
        assertThat(story.findings()).containsExactly("receipt-missing");
    }
}
