// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect31;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SubscribeFlowTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> s.maxSubscriptionsPerClient = 3));
    private final TestClient client = gateway.connect("subscriber");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private int routesOf(String filter) {
        return fakes.routes.count(new TopicFilter(filter));
    }

    @Test
    void grantsTheRequestedQos_MQTT_3_8_4_5() {
        client.send(frame(0x82, number(5), text("a"), bytes(0), text("b/+"), bytes(1), text("#"), bytes(2)));
        assertThat(client.received()).containsExactly("SUBACK 5 [0, 1, 2]");
        assertThat(gateway.gauge("mqtt_subscriptions")).isEqualTo(3);
    }

    @Test
    void sendsSubackAfterAllNodesKnowTheRoute() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 1));
        assertThat(client.received()).isEmpty();
        fakes.routeAdds.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [1]");
    }

    @Test
    void sendsSubackAfterTheStartPointIsKnown() {
        fakes.starts.shut();
        client.send(subscribe(1, "a", 1));
        assertThat(client.received()).isEmpty();
        assertThat(routesOf("a")).isEqualTo(1);
        fakes.starts.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [1]");
    }

    @Test
    void deliversMessagesAfterTheStartPoint() {
        client.subscribe("a/+", 0);
        gateway.store("a/b", "m", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a/b m");
    }

    @Test
    void deliversNoMessagesFromBeforeTheStartPoint() {
        TestClient early = gateway.connect("early");
        early.subscribe("a", 0);
        gateway.store("a", "before", 0);
        client.subscribe("a", 0);
        gateway.store("a", "after", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a after");
    }

    @Test
    void deliversMessagesBetweenStartPointAndSubackToASecondSubscriber() {
        TestClient early = gateway.connect("early");
        early.subscribe("a", 0);
        fakes.starts.shut();
        client.send(subscribe(1, "a", 0));
        fakes.starts.carryOut(0);
        gateway.store("a", "m", 0);
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a m");
        fakes.starts.open();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "$share/g/a"})
    void sendsNoMessageOfANewSubscriptionBeforeItsSuback(String filter) {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "slow", 0), subscribe(2, filter, 0));
        fakes.routeAdds.carryOut(1);
        gateway.run();
        gateway.store("a", "m", 0);
        assertThat(client.received()).isEmpty();
        fakes.routeAdds.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "SUBACK 2 [0]", "PUBLISH q0 a m");
        client.drop();
    }

    @Test
    void answersEachOfSeveralPipelinedSubscribes() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 0), subscribe(2, "b", 1), subscribe(3, "a", 2));
        fakes.routeAdds.open();
        gateway.run();
        assertThat(client.received()).containsExactlyInAnyOrder("SUBACK 1 [0]", "SUBACK 2 [1]", "SUBACK 3 [2]");
        assertThat(routesOf("a")).isEqualTo(1);
    }

    @Test
    void treatsTheSameFilterTwiceInOnePacketAsTwoPackets_MQTT_3_8_4_4() {
        client.send(frame(0x82, number(1), text("a"), bytes(0), text("a"), bytes(2)));
        assertThat(client.received()).containsExactly("SUBACK 1 [0, 2]");
        assertThat(routesOf("a")).isEqualTo(1);
        gateway.store("a", "m", 2);
        assertThat(client.received()).containsExactly("PUBLISH q2 id=1 a m");
    }

    /** A packet of one megabyte may contain 200,000 filters. */
    @Test
    void storesARepeatedFilterOfOnePacketOnce() {
        client.send(frame(0x31, text("a"), utf8("kept")), subscribe(1, "b", 0));
        byte[][] requests = new byte[3_000][];
        Arrays.setAll(requests, i -> joined(text(i % 2 == 0 ? "a" : "b"), bytes(i % 3)));
        client.received();
        client.send(frame(0x82, number(2), joined(requests)));
        List<String> received = client.received();
        assertThat(received).hasSize(2);
        assertThat(received.get(0)).startsWith("SUBACK 2 [0, 1, 2, 0, 1, 2,");
        assertThat(received.get(1)).isEqualTo("PUBLISH q0 retain a kept");
        assertThat(gateway.gauge("mqtt_subscriptions")).isEqualTo(2);
    }

    @Test
    void answersALargeSubscribeThatRepeatsItsFilters() {
        try (TestGateway large =
                new TestGateway(TestSettings.defaults().with(s -> s.maxSubscriptionsPerClient = 20_000))) {
            TestClient other = large.connect("other");
            byte[][] requests = new byte[120_000][];
            Arrays.setAll(requests, i -> joined(text("a" + i % 20_000), bytes(0)));
            for (int i = 1; i <= 5; i++) {
                other.send(frame(0x82, number(i), joined(requests)));
                assertThat(other.received()).hasSize(1).first().asString().startsWith("SUBACK " + i + " [0, 0,");
            }
        }
    }

    @Test
    void subscribingAgainReplacesTheQosAndKeepsThePosition_MQTT_3_8_4_3() {
        client.subscribe("a", 0);
        gateway.store("a", "1", 1);
        client.send(subscribe(2, "a", 1));
        gateway.store("a", "2", 1);
        assertThat(client.received()).containsExactly("PUBLISH q0 a 1", "SUBACK 2 [1]", "PUBLISH q1 id=1 a 2");
        assertThat(routesOf("a")).isEqualTo(1);
    }

    @Test
    void refusesASharedSubscriptionWithoutAName() {
        client.send(frame(0x82, number(1), text("$share//a"), bytes(1), text("b"), bytes(1)));
        assertThat(client.received()).containsExactly("SUBACK 1 [128, 1]");
    }

    @Test
    void acceptsAFilterThatOnlyLooksShared() {
        client.send(subscribe(1, "$sharefoo/x", 0), subscribe(2, "$share", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "SUBACK 2 [0]");
    }

    @Test
    void refusesSubscriptionsAboveTheLimit() {
        client.send(
                subscribe(1, "a", 0),
                subscribe(2, "b", 0),
                subscribe(3, "c", 0),
                subscribe(4, "d", 0),
                subscribe(5, "a", 1));
        assertThat(client.received())
                .containsExactly("SUBACK 1 [0]", "SUBACK 2 [0]", "SUBACK 3 [0]", "SUBACK 4 [128]", "SUBACK 5 [1]");
    }

    @Test
    void addsARouteAgainThatHasFailed() {
        fakes.routeAdds.shut();
        client.send(frame(0x82, number(1), text("a"), bytes(1), text("b"), bytes(1)));
        fakes.routeAdds.fail(0);
        fakes.routeAdds.open();
        gateway.pass(Duration.ofSeconds(1));
        assertThat(client.received()).containsExactly("SUBACK 1 [1, 1]");
        assertThat(routesOf("a")).isOne();
    }

    @Test
    void asksAgainForAStartPointThatHasFailed() {
        fakes.starts.shut();
        client.send(subscribe(1, "a", 1));
        fakes.starts.fail(0);
        fakes.starts.open();
        gateway.pass(Duration.ofSeconds(1));
        assertThat(client.received()).containsExactly("SUBACK 1 [1]");
        assertThat(routesOf("a")).isOne();
    }

    @Test
    void refusesAFilterAndRemovesItsRouteIfTheBrokersRefuseIt() {
        fakes.starts.shut();
        client.send(subscribe(1, "a", 1));
        fakes.starts.refuse(0);
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [128]");
        assertThat(routesOf("a")).isZero();
    }

    @Test
    void watchesAQueueAgainAfterAnException() {
        fakes.watchesThrow = true;
        client.send(subscribe(1, "a", 1));
        fakes.watchesThrow = false;
        gateway.pass(Duration.ofSeconds(1));
        gateway.store("a", "m", 0);
        assertThat(client.received()).containsExactly("SUBACK 1 [1]", "PUBLISH q0 a m");
    }

    @Test
    void closesAnMqtt31ClientWhoseSubscriptionFails() {
        TestClient old = gateway.connect(connect31("old"));
        old.send(subscribe(1, "$share//a", 0));
        assertThat(old.received()).isEmpty();
        assertThat(old.isOpen()).isFalse();
    }

    @Test
    void closesOnAnIllegalFilter_MQTT_4_7_1_2() {
        client.send(subscribe(1, "a/#/b", 0));
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_protocol_errors", "reason", "bad_filter"))
                .isEqualTo(1);
    }

    @Test
    void deliversNothingAfterUnsubscribe_MQTT_3_10_4_2() {
        client.subscribe("a", 0);
        client.send(unsubscribe(2, "a"));
        assertThat(client.received()).containsExactly("UNSUBACK 2");
        assertThat(routesOf("a")).isZero();
        gateway.store("a", "m", 0);
        assertThat(client.received()).isEmpty();
    }

    @Test
    void answersUnsubscribeWithoutASubscription_MQTT_3_10_4_5() {
        client.send(unsubscribe(2, "never"));
        assertThat(client.received()).containsExactly("UNSUBACK 2");
    }

    @Test
    void subscribesAgainAfterEndingAPendingSubscription() {
        fakes.starts.shut();
        client.send(subscribe(1, "a", 0), unsubscribe(2, "a"), subscribe(3, "a", 1));
        fakes.starts.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "UNSUBACK 2", "SUBACK 3 [1]");
        assertThat(routesOf("a")).isEqualTo(1);
        gateway.store("a", "m", 1);
        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 a m");
    }

    @Test
    void removesPendingRoutesAtTheEndOfTheSession() {
        fakes.routeAdds.shut();
        fakes.starts.shut();
        client.send(subscribe(1, "a", 0), subscribe(2, "b", 0));
        fakes.routeAdds.carryOut(0);
        gateway.run();
        client.drop();
        fakes.starts.open();
        fakes.routeAdds.open();
        gateway.run();
        assertThat(fakes.routes.isEmpty()).isTrue();
    }

    @Test
    void keepsOneRoutePerClientAndFilter() {
        TestClient other = gateway.connect("other");
        client.subscribe("a", 0);
        other.subscribe("a", 0);
        assertThat(routesOf("a")).isEqualTo(2);
        other.drop();
        assertThat(routesOf("a")).isEqualTo(1);
        gateway.store("a", "m", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a m");
    }

    @Test
    void storesAllTopicFiltersOfASubscribeTogether() {
        TestClient stored = gateway.open();
        stored.send(connect("MQTT", 4, 0, 0, text("stored")));
        assertThat(stored.received()).containsExactly("CONNACK 0");
        int before = fakes.metadata.writes();
        stored.send(subscribe(
                7,
                new Subscription(new TopicFilter("a"), Qos.AT_LEAST_ONCE),
                new Subscription(new TopicFilter("b"), Qos.AT_LEAST_ONCE),
                new Subscription(new TopicFilter("c/+"), Qos.EXACTLY_ONCE)));
        assertThat(stored.received()).containsExactly("SUBACK 7 [1, 1, 2]");
        assertThat(fakes.metadata.writes()).isEqualTo(before + 1);
        assertThat(fakes.metadata.state(new ClientId("stored")).subscriptions()).hasSize(3);
    }

    @Test
    void writesARepeatedSubscriptionOnlyIfItChanged() {
        TestClient first = gateway.open();
        first.send(connect("MQTT", 4, 0, 0, text("stored")), subscribe(1, "a", 1));
        first.drop();
        TestClient returned = gateway.open();
        returned.send(connect("MQTT", 4, 0, 0, text("stored")));
        assertThat(returned.received()).containsExactly("CONNACK 0 present");
        int before = fakes.metadata.writes();

        returned.send(subscribe(2, "a", 1));
        assertThat(returned.received()).containsExactly("SUBACK 2 [1]");
        assertThat(fakes.metadata.writes()).isEqualTo(before);

        returned.send(subscribe(3, "a", 2), subscribe(4, "a", 1));
        assertThat(returned.received()).containsExactly("SUBACK 3 [2]", "SUBACK 4 [1]");
        assertThat(fakes.metadata.writes()).isGreaterThan(before);
        assertThat(fakes.metadata.state(new ClientId("stored")).subscriptions())
                .containsEntry(new TopicFilter("a"), Qos.AT_LEAST_ONCE);
    }

    @Test
    void repeatsNothingThatAnotherFilterHasDeliveredWhileTheRouteWasAdded() {
        client.subscribe("a/#", 0);
        fakes.routeAdds.shut();
        client.send(subscribe(2, "a/+", 0));
        TopicFilter knownToPublisher = new TopicFilter("a/+");
        assertThat(fakes.routes.add(knownToPublisher)).isCompleted();
        gateway.store("a/b", "before", 0);

        fakes.routeAdds.open();
        gateway.run();
        gateway.store("a/b", "after", 0);

        assertThat(client.received()).containsExactly("PUBLISH q0 a/b before", "SUBACK 2 [0]", "PUBLISH q0 a/b after");
        fakes.routes.remove(knownToPublisher);
    }

    @Test
    void aSlowSubscriptionGetsNoMessageAfterALaterOne() {
        TestClient device = gateway.open();
        device.send(Bytes5.connect("device"), Bytes5.subscribe(1, "a", 0));
        device.ignore();
        fakes.routeAdds.shut();
        device.send(Bytes5.subscribe(2, "b", 0));
        TopicFilter knownToPublisher = new TopicFilter("b");
        assertThat(fakes.routes.add(knownToPublisher)).isCompleted();
        gateway.store("b", "1", 0);
        gateway.store("a", "2", 0);

        fakes.routeAdds.open();
        gateway.run();
        gateway.store("b", "3", 0);

        assertThat(device.payloads())
                .map(text -> text.substring(1)) // the length of the properties
                .containsExactly("2", "3");
        fakes.routes.remove(knownToPublisher);
    }

    @Test
    void doesNotRepeatAFailedStepAfterTheEndOfTheSession() {
        TestClient device = gateway.connect("device");
        fakes.routeAdds.shut();
        device.send(subscribe(1, "a", 0));
        fakes.routeAdds.fail(0);
        device.drop();

        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.routeAdds.size()).isZero();
    }
}
