// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.PortControl;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The metadata is unavailable: it refuses requests or does not answer. Connected clients continue, new ones are
 * refused.
 */
final class MetadataOutageTest {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> s.retryAfter = Duration.ofHours(1)));
    private final List<PortControl> metadata =
            List.of(fakes.claims, fakes.writes, fakes.releases, fakes.routeAdds, fakes.puts, fakes.finds);

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private void breakDown() {
        metadata.forEach(PortControl::breakDown);
    }

    private void heal() {
        metadata.forEach(PortControl::repair);
        metadata.forEach(PortControl::open);
        gateway.pass(Duration.ofSeconds(30));
    }

    private TestClient persistent(String id) {
        TestClient client = gateway.open();
        client.send(connect("MQTT", 4, 0, 0, text(id)));
        return client;
    }

    @Test
    void cleanSessionsPublishAndReceiveAtEveryQos() {
        TestClient subscriber = gateway.connect("s");
        subscriber.subscribe("a", 2);
        TestClient publisher = gateway.connect("p");
        breakDown();
        gateway.pass(LONG);

        publisher.send(publish("a", "m0"), publish("a", "m1", 1, 1), publish("a", "m2", 2, 2), pubRel(2));
        assertThat(publisher.received()).containsExactly("PUBACK 1", "PUBREC 2", "PUBCOMP 2");
        assertThat(subscriber.received())
                .containsExactly("PUBLISH q0 a m0", "PUBLISH q1 id=1 a m1", "PUBLISH q2 id=2 a m2");
        subscriber.send(pubAck(1), pubRec(2));
        assertThat(subscriber.received()).containsExactly("PUBREL 2");
        subscriber.send(pubComp(2));
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
        heal();
    }

    @Test
    void persistentSessionsContinueAtQos1AndAreStoredLater() {
        TestClient subscriber = persistent("s");
        assertThat(subscriber.received()).containsExactly("CONNACK 0");
        subscriber.subscribe("a", 1);
        TestClient publisher = gateway.connect("p");
        breakDown();

        for (int i = 1; i <= 100; i++) {
            publisher.send(publish("a", "m" + i, 1, i));
            assertThat(publisher.received()).containsExactly("PUBACK " + i);
            assertThat(subscriber.received()).hasSize(1).first().asString().endsWith("a m" + i);
            subscriber.send(pubAck(i));
            gateway.pass(Duration.ofSeconds(10));
        }

        assertThat(subscriber.isOpen()).isTrue();
        heal();
        subscriber.drop();
        TestClient again = persistent("s");
        assertThat(again.received()).containsExactly("CONNACK 0 present");
    }

    @Test
    void qos2OfPersistentSessionsWaitsForTheMetadata() {
        TestClient subscriber = persistent("s");
        assertThat(subscriber.received()).containsExactly("CONNACK 0");
        subscriber.subscribe("a", 2);
        breakDown();
        gateway.store("a", "m", 2);
        subscriber.send(publish("b", "n", 2, 9));
        gateway.pass(LONG);
        assertThat(subscriber.received()).isEmpty();

        heal();
        assertThat(subscriber.received()).containsExactlyInAnyOrder("PUBLISH q2 id=1 a m", "PUBREC 9");
    }

    @Test
    void refusesNewClientsWithReturnCode3() {
        breakDown();
        TestClient clean = gateway.open();
        clean.send(connect("c"));
        TestClient persistent = persistent("p");

        assertThat(clean.received()).containsExactly("CONNACK 3");
        assertThat(clean.isOpen()).isFalse();
        assertThat(persistent.received()).containsExactly("CONNACK 3");
        heal();
        gateway.connect("c");
    }

    @Test
    void refusesNewClientsAtOnceWithoutAValidLease() {
        fakes.member.leaseIsSure(false);
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(connect("c"));

        assertThat(client.received()).containsExactly("CONNACK 3");
        assertThat(fakes.claims.size()).as("not asked").isZero();
        fakes.member.leaseIsSure(true);
        fakes.claims.open();
        gateway.connect("c");
    }

    @Test
    void aNewClientWaitsForAnElection() {
        fakes.member.leaseIsSure(true); // a renewal
        fakes.member.leaseIsSure(false);
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(connect("c"));
        assertThat(client.received()).isEmpty();

        fakes.member.leaseIsSure(true);
        fakes.claims.open();
        gateway.run();

        assertThat(client.received()).containsExactly("CONNACK 0");
    }

    @Test
    void acceptsAClientWhoseClaimIsSlow() {
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(connect("c"));
        gateway.pass(Duration.ofSeconds(9));
        fakes.claims.open();
        gateway.run();

        assertThat(client.received()).containsExactly("CONNACK 0");
    }

    @Test
    void refusesNewClientsAfterATimeoutAndReleasesLateClaims() {
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(connect("c"));
        gateway.pass(Duration.ofSeconds(10));

        assertThat(client.received()).containsExactly("CONNACK 3");
        fakes.claims.open();
        gateway.run();
        assertThat(fakes.metadata.size()).isZero();
    }

    @Test
    void refusesAPersistentSessionThatCannotBeStoredWithoutItsWill() {
        TestClient replaced = persistent("c");
        assertThat(replaced.received()).containsExactly("CONNACK 0");
        replaced.subscribe("a", 1);
        fakes.writes.shut();
        replaced.send(unsubscribe(1, "a")); // the new connection must store this change
        TestClient client = gateway.open();
        client.send(connect("MQTT", 4, 0b0000_0100, 0, text("c"), text("w"), text("dead")));
        gateway.pass(PATIENCE);

        assertThat(client.received()).containsExactly("CONNACK 3");
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_disconnects", "reason", "unavailable")).isOne();
        fakes.writes.open();
        gateway.pass(Duration.ofSeconds(10));
        assertThat(fakes.store.appended()).isEmpty();
        assertThat(persistent("c").received()).containsExactly("CONNACK 0 present");
    }

    @Test
    void doesNotRefuseAnAcceptedClientLater() {
        TestClient client = persistent("c");
        assertThat(client.received()).containsExactly("CONNACK 0");
        gateway.pass(PATIENCE.multipliedBy(2));

        client.send(pingReq());
        assertThat(client.received()).containsExactly("PINGRESP");
    }

    @Test
    void aSubscriptionWaitsUntilTheMetadataIsBack() {
        TestClient client = gateway.connect("c");
        breakDown();
        client.send(subscribe(1, "a", 1), subscribe(2, "$share/g/b", 1), publish("a", "own"));
        timeouts(3);
        assertThat(client.received()).isEmpty();

        metadata.forEach(PortControl::repair);
        timeouts(1);
        assertThat(client.received()).containsExactly("SUBACK 1 [1]", "SUBACK 2 [1]", "PUBLISH q0 a own");
    }

    private void timeouts(int count) {
        for (int i = 0; i < count; i++) {
            gateway.pass(PATIENCE);
        }
    }

    @Test
    void closesIfASubscriptionIsNotFinishedInTimeAndRemovesItsLateRoute() {
        TestClient client = gateway.connect("c");
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 1), publish("b", "kept"), publish("b", "comes again", 1, 2));
        timeouts(5);

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_disconnects", "reason", "subscribe_failed"))
                .isOne();
        assertThat(fakes.store.appended())
                .extracting(message -> message.payload().utf8())
                .containsExactly("kept");
        fakes.routeAdds.open();
        gateway.run();
        assertThat(fakes.routes.count(new TopicFilter("a"))).isZero();
    }

    /** The client finds its session present, and need not subscribe again. */
    @Test
    void aPersistentSessionKeepsASubscriptionThatWasNotFinishedInTime() {
        TestClient client = persistent("c");
        breakDown();
        client.send(subscribe(1, "a", 1));
        timeouts(5);
        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(client.isOpen()).isFalse();
        heal();

        TestClient again = persistent("c");
        gateway.store("a", "m", 1);
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 a m");
    }

    @Test
    void aClientThatLeavesBeforeItsSubscriptionIsFinishedEndsInOrder() {
        TestClient client = persistent("c");
        fakes.writes.shut();
        client.send(subscribe(1, "a", 1), disconnect());
        timeouts(5);

        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_disconnects", "reason", "disconnect")).isOne();
        assertThatCode(client::checkException).doesNotThrowAnyException();
    }

    @Test
    void deliversWhileTheChangeOfASubscriptionIsNotStored() {
        TestClient client = persistent("c");
        assertThat(client.received()).containsExactly("CONNACK 0");
        client.subscribe("a", 1);
        fakes.writes.shut();
        client.send(subscribe(2, "a", 0));
        timeouts(2);
        gateway.store("a", "m", 1);
        assertThat(client.received()).containsExactly("PUBLISH q0 a m");
        fakes.writes.open();
        gateway.run();

        assertThat(client.received()).containsExactly("SUBACK 2 [0]");
    }

    /** If the write is lost, the next connection has both filters, and must not get the first message last. */
    @Test
    void aSubscriptionDeliversUntilItsEndIsStored() {
        TestClient client = persistent("c");
        assertThat(client.received()).containsExactly("CONNACK 0");
        client.subscribe("a", 2);
        client.subscribe("b", 1);
        TestClient publisher = gateway.connect("p");
        fakes.writes.shut();
        client.send(unsubscribe(3, "a"));

        publisher.send(publish("a", "m1", 1, 1), publish("b", "m2", 1, 2), publish("a", "m3", 2, 3));
        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 a m1", "PUBLISH q1 id=2 b m2");

        fakes.writes.open();
        publisher.send(publish("a", "m4", 1, 4), publish("b", "m5", 1, 5));
        gateway.pass(PATIENCE);
        assertThat(client.received()).containsExactly("UNSUBACK 3", "PUBLISH q1 id=3 b m5");
        assertThat(fakes.metadata.state(new ClientId("c")).positions())
                .containsKey(fakes.store.queueOf(new TopicFilter("b")))
                .doesNotContainKey(fakes.store.queueOf(new TopicFilter("a")));
    }

    @Test
    void closesIfAnUnsubscribeIsNotStoredInTimeAndStoresItLater() {
        TestClient client = persistent("c");
        assertThat(client.received()).containsExactly("CONNACK 0");
        client.subscribe("a", 1);
        client.subscribe("b", 1);
        breakDown();
        client.send(unsubscribe(3, "a"));
        gateway.pass(PATIENCE.minusMillis(1));
        assertThat(client.isOpen()).isTrue();
        gateway.pass(Duration.ofMillis(1));

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_disconnects", "reason", "unsubscribe_failed"))
                .isOne();
        heal();
        TestClient again = persistent("c");
        assertThat(again.received()).containsExactly("CONNACK 0 present");
        assertThat(fakes.metadata.state(new ClientId("c")).subscriptions()).containsOnlyKeys(new TopicFilter("b"));
        again.send(unsubscribe(4, "a"));
        gateway.pass(PATIENCE.multipliedBy(2));
        assertThat(again.received()).containsExactly("UNSUBACK 4");
        assertThat(again.isOpen()).isTrue();
    }

    @Test
    void storesARetainedMessageOnceAfterTheOutage() {
        TestClient publisher = gateway.connect("p");
        fakes.puts.shut();
        publisher.send(frame(0x33, text("a"), new byte[] {0, 1}, utf8("m")));
        gateway.pass(LONG);
        assertThat(publisher.isOpen()).isTrue();
        assertThat(publisher.received()).isEmpty();
        heal();
        assertThat(publisher.received()).containsExactly("PUBACK 1");
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void releasesClaimsAndPublishesWillsAfterTheOutage() {
        TestClient client = gateway.open();
        client.send(connectWithWill("c", "w", "dead"));
        assertThat(client.received()).containsExactly("CONNACK 0");
        breakDown();
        client.drop();
        gateway.pass(Duration.ofMinutes(1));
        assertThat(fakes.store.appended()).as("it may be another node's by now").isEmpty();

        heal();
        gateway.pass(Duration.ofSeconds(10));
        assertThat(fakes.metadata.size()).as("claims").isZero();
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void aRepeatedPubRelIsNotAnsweredBeforeTheFirstIsStored() {
        TestClient client = gateway.connect(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("twice")));
        client.send(Bytes.publish("a", "m", 2, 7));
        gateway.fakes.writes.shut();

        client.send(Bytes.pubRel(7), Bytes.pubRel(7));
        assertThat(client.received()).containsExactly("PUBREC 7");

        gateway.fakes.writes.open();
        gateway.run();
        assertThat(client.received()).containsExactly("PUBCOMP 7", "PUBCOMP 7");
    }
}
