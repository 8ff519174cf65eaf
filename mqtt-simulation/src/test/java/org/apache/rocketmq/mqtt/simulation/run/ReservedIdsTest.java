// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A stored session gets a message of QoS 2 before any write, and its gateway crashes [MQTT-4.3.3-1]. Each story ends with
 * messages that use all its packet ids again: the reader would ignore one whose id it still has.
 */
final class ReservedIdsTest {
    private static final Profile READER = Profile.of("reader", Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile OTHER = Profile.of("other", Protocol.MQTT5, 2, 0);
    private static final Content NEXT = Content.of("a/x", 2);

    private final World world = new World(1);
    private Profile writer = writerAt(2);
    private Cluster cluster;
    private Clients clients;

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theNextGatewayRepeatsTheMessageWithItsId(int gatewayOfWriter) {
        writer = writerAt(gatewayOfWriter);
        start(Variant.plain());
        Message unrecorded = sendAndCrash(NEXT, 3_000);
        pass(1_000);
        publish(OTHER, NEXT);

        assertAllCameOnce();
        assertThat(unrecorded.deliveries.get(0).dup).isFalse();
    }

    @Test
    void aMessageThatWasLostOnItsWayComesWithDup_MQTT_3_3_1_1() {
        start(Variant.plain());
        perform(new Action.Stall(READER, Action.Stall.Way.DOES_NOT_READ, 2_000), 1);
        Message unread = publish(writer, NEXT);
        crash(1_000);

        assertAllCameOnce();
        assertThat(unread.deliveries.get(0).dup).isTrue();
    }

    @Test
    void anotherMessageDoesNotGetTheId() {
        start(Variant.plain());
        cutOff();
        publish(OTHER, Content.of("a/x", 1));
        Message unrecorded = publish(writer, NEXT);
        assertThat(unrecorded.deliveries).hasSize(1);
        crash(3_000);
        for (int i = 0; i < 8; i++) {
            publish(OTHER, Content.of("a/p2p/reader", 2));
        }

        assertAllCameOnce();
    }

    @Test
    void theIdOfAnExpiredMessageIsReleased() {
        start(Variant.plain());
        sendAndCrash(new Content(List.of("a/x"), 2, Content.Option.EXPIRY, 2), 20_000);
        pass(20_000);

        assertAllCameOnce();
    }

    /** Most clients hand a message over at its PUBREL. */
    @Test
    void anExpiredMessageIsReleasedAfterAnEarlierOne_MQTT_4_6_0_5() {
        start(Variant.plain());
        perform(new Action.Stall(READER, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 600_000), 1);
        Message earlier = publish(OTHER, NEXT);
        Message expired = sendAndCrash(new Content(List.of("a/x"), 2, Content.Option.EXPIRY, 2), 20_000);
        pass(30_000);

        assertAllCameOnce();
        assertThat(releaseOf(expired)).isEqualTo(releaseOf(earlier) + 1);
    }

    @Test
    void aLoweredQosHoldsAfterACrash_MQTT_3_8_4_6() {
        start(Variant.plain());
        perform(new Action.Subscribe(READER, "a/x", 1, List.of()), 2_000);
        crash(5_000);
        Message whileAway = publish(writer, NEXT);
        pass(20_000);

        assertThat(whileAway.deliveries).singleElement().matches(each -> each.qos == 1);
    }

    @Test
    void theIdOfADisplacedMessageIsReleased() {
        start(Variant.plain().with("backlogLatestOnly", "a/x"));
        sendAndCrash(NEXT, 5_000);
        publish(writer, NEXT);

        assertAllCameOnce();
    }

    @Test
    void theIdOfAMessageThatTheBrokerHasLostIsReleased() {
        start(Variant.plain());
        cluster.rocketMq().onDestroyed(clients.history()::destroyed, clients.history()::entryDestroyed);
        cutOff();
        Message lost = publish(writer, NEXT);
        cluster.rocketMq().brokers().get(0).inject(BrokerFault.POWER_LOSS, Duration.ofSeconds(5));
        crash(30_000);
        pass(20_000);
        Message later = publish(writer, NEXT);
        pass(20_000);

        assertAllCameOnce();
        assertThat(lost.destroyed).isTrue();
        assertThat(releaseOf(lost)).isPositive().isLessThan(releaseOf(later));
    }

    enum Change {
        NONE,
        LOWER_QOS,
        UNSUBSCRIBE,
        OVERLAP,
        RECONNECT,
        SECOND_CRASH
    }

    /** The next connection begins before it can read the message. */
    @ParameterizedTest
    @EnumSource
    void theReservationWaitsForABrokerThatIndexesLate(Change change) {
        writer = writerAt(0); // so that the reader gets the message from memory
        start(Variant.plain());
        cluster.rocketMq().brokers().get(0).inject(BrokerFault.INDEX_LAG, Duration.ofSeconds(20));
        Message unrecorded = sendAndCrash(NEXT, 0);
        pass(4_000);
        switch (change) {
            case NONE -> {}
            case LOWER_QOS -> clients.perform(new Action.Subscribe(READER, "a/x", 1, List.of()));
            case UNSUBSCRIBE -> clients.perform(new Action.Unsubscribe(READER, "a/x"));
            case OVERLAP -> clients.perform(new Action.Subscribe(READER, "a/+", 2, List.of()));
            case RECONNECT -> clients.perform(new Action.Leave(READER, End.DISCONNECTED, 100, 1));
            case SECOND_CRASH -> cluster.gateway(1).crash(Duration.ofSeconds(5));
        }
        pass(30_000);
        perform(new Action.Publish(OTHER, Content.of("a/x", 1)), 1_000); // the queue is read now at the latest
        perform(new Action.Subscribe(READER, change == Change.OVERLAP ? "a/+" : "a/x", 2, List.of()), 1_000);
        if (change == Change.OVERLAP) {
            perform(new Action.Unsubscribe(READER, "a/x"), 1_000);
        }

        assertAllCameOnce();
        assertThat(unrecorded.deliveries).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionReservesAgainAfterACrashWithAnUnusedId(boolean isNewSeries) {
        start(Variant.plain());
        crash(0);
        pass(15_000);
        perform(new Action.Leave(READER, End.DISCONNECTED, 100, 3), 2_000); // back to the first gateway
        if (isNewSeries) {
            perform(new Action.Leave(writer, End.DISCONNECTED, 100, 0), 2_000);
        }
        warmUp();

        sendAndCrash(NEXT, 0);
        assertAllCameOnce();
        assertThat(clients.history().messages).noneMatch(each -> each.deliveries.get(0).dup);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCONNECTED", "CLOSED"})
    void anOrderlyEndCancelsTheReservation(End end) {
        start(Variant.plain());
        perform(new Action.Leave(READER, end, 2_000, 1), 500);
        Message whileAway = publish(writer, NEXT);

        assertAllCameOnce();
        assertThat(whileAway.deliveries.get(0).dup).isFalse();
    }

    @Test
    void aTakeoverHandsOverTheMessage() {
        start(Variant.plain());
        cutOff();
        assertThat(publish(writer, NEXT).deliveries).hasSize(1);
        clients.perform(new Action.Leave(READER, End.SILENT, 0, 1));

        assertAllCameOnce();
    }

    @Test
    void aMessageWithAReceiptIsRecordedFirst() {
        start(Variant.plain());
        cutOff();

        assertThat(publish(writer, new Content(List.of("a/x"), 2, Content.Option.RECEIPT, 0)).deliveries)
                .isEmpty();
    }

    private static Profile writerAt(int gateway) {
        return Profile.of("writer", Protocol.MQTT5, gateway, 0);
    }

    private void start(Variant variant) {
        cluster = new Cluster(world, variant);
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
        clients.perform(new Action.Connect(OTHER));
        perform(new Action.Subscribe(READER, "a/x", 2, List.of()), 5_000);
        warmUp();
    }

    /** Ends with a reserved id, and with all written. */
    private void warmUp() {
        for (int i = 0; i < 3; i++) {
            perform(new Action.Publish(writer, NEXT), 2_000);
        }
    }

    private Message sendAndCrash(Content content, int awayMillis) {
        cutOff();
        Message message = publish(writer, content);
        assertThat(message.deliveries).as("sent before any write").hasSize(1);
        crash(awayMillis);
        return message;
    }

    private void cutOff() {
        cluster.members()
                .forEach(member ->
                        cluster.network().partition(cluster.gateway(0).machine(), member, Duration.ofSeconds(3)));
    }

    private void crash(int awayMillis) {
        clients.perform(new Action.Leave(READER, End.SILENT, awayMillis, 1));
        cluster.gateway(0).powerOff(Duration.ofSeconds(4));
    }

    private void assertAllCameOnce() {
        pass(20_000);
        for (int i = 0; i < 12; i++) {
            publish(OTHER, NEXT);
            pass(100);
        }
        pass(5_000);
        assertThat(clients.history().messages)
                .filteredOn(each -> each.qos == 2)
                .allSatisfy(each -> assertThat(each.deliveries).as("%s", each).hasSize(1));
        assertThat(clients.history().protocolErrors).isEmpty();
        assertThat(world.failures()).allMatch(each -> each.text().contains("has a stalled index")); // of INDEX_LAG
    }

    private static int releaseOf(Message message) {
        return message.deliveries.get(0).released;
    }

    private Message publish(Profile publisher, Content content) {
        perform(new Action.Publish(publisher, content), 100);
        List<Message> all = clients.history().messages;
        return all.get(all.size() - 1);
    }

    private void perform(Action action, long thenMillis) {
        clients.perform(action);
        pass(thenMillis);
    }

    private void pass(long millis) {
        world.runFor(Duration.ofMillis(millis));
    }
}
