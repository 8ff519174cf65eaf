// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.RulesChanged;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SessionHandlerTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> s.maxUnansweredPublishes = 2));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private long ended(String reason) {
        return gateway.count("mqtt_disconnects", "reason", reason);
    }

    @Test
    void answersPing_MQTT_3_12_4_1() {
        TestClient client = gateway.connect("c");
        client.send(pingReq());
        assertThat(client.receivedBytes()).isEqualTo("d000");
    }

    @Test
    void closesOnASecondConnect_MQTT_3_1_0_2() {
        TestClient client = gateway.connect("c");
        client.send(connect("c"));
        assertThat(client.isOpen()).isFalse();
        assertThat(client.received()).isEmpty();
        assertThat(gateway.count("mqtt_protocol_errors", "reason", "second_connect"))
                .isEqualTo(1);
    }

    @Test
    void closesOnAMalformedPacketAndCountsIt_MQTT_4_8_0_1() {
        TestClient client = gateway.connect("c");
        client.send(pingReq(), frame(0xF0), pingReq());
        assertThat(client.received()).containsExactly("PINGRESP");
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_protocol_errors", "reason", "malformed")).isEqualTo(1);
        assertThat(ended("protocol_error")).isEqualTo(1);
    }

    @Test
    void ignoresPacketsAfterDisconnect() {
        TestClient client = gateway.connect("c");
        client.send(disconnect(), publish("a", "m"));
        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
        assertThat(ended("disconnect")).isEqualTo(1);
    }

    @Test
    void closesAfterOneAndAHalfTimesTheKeepAlive_MQTT_3_1_2_24() {
        TestClient client = gateway.connect(connect("c", 10));
        gateway.pass(Duration.ofMillis(14_900));
        assertThat(client.isOpen()).isTrue();
        gateway.pass(Duration.ofMillis(100));
        gateway.pass(Duration.ofMillis(100));
        assertThat(client.isOpen()).isFalse();
        assertThat(ended("keep_alive")).isEqualTo(1);
    }

    @Test
    void staysOpenWhileTheClientSendsPackets() {
        TestClient client = gateway.connect(connect("c", 10));
        for (int i = 0; i < 5; i++) {
            gateway.pass(Duration.ofSeconds(10));
            client.send(pingReq());
        }
        assertThat(client.isOpen()).isTrue();
        gateway.pass(Duration.ofSeconds(16));
        gateway.pass(Duration.ofSeconds(1));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void staysOpenForeverWithoutAKeepAlive() {
        TestClient client = gateway.connect(connect("c", 0));
        gateway.pass(Duration.ofDays(30));
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void doesNotTimeOutAClientThatIsNotRead() {
        TestClient client = gateway.connect(connect("c", 10));
        fakes.appends.shut();
        client.send(publish("a", "1", 1, 1), publish("a", "2", 1, 2));
        assertThat(client.isRead()).isFalse();
        gateway.pass(Duration.ofSeconds(60));
        assertThat(client.isOpen()).isTrue();
        fakes.appends.open();
        gateway.run();
        gateway.pass(Duration.ofSeconds(60));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void publishesTheWillOfALostConnection_MQTT_3_1_2_8() {
        TestClient client = gateway.connect(connectWithWill("c", "will/c", "gone"));
        client.drop();
        Message will = fakes.store.appended().get(0);
        assertThat(will.topic().value()).isEqualTo("will/c");
        assertThat(will.payload().utf8()).isEqualTo("gone");
        assertThat(fakes.store.appended()).hasSize(1);
        assertThat(ended("connection_lost")).isEqualTo(1);
    }

    @Test
    void publishesTheWillAfterAProtocolViolation() {
        TestClient client = gateway.connect(connectWithWill("c", "will", "gone"));
        client.send(frame(0xF0));
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void publishesTheWillAfterAKeepAliveTimeout() {
        TestClient client = gateway.connect(connect("MQTT", 4, 0x06, 10, text("c"), text("will"), text("gone")));
        gateway.pass(Duration.ofSeconds(16));
        gateway.pass(Duration.ofSeconds(1));
        assertThat(client.isOpen()).isFalse();
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void publishesNoWillAfterDisconnect_MQTT_3_1_2_10() {
        TestClient client = gateway.connect(connectWithWill("c", "will", "gone"));
        client.send(disconnect());
        client.drop();
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void publishesNoWillOfARefusedClient() {
        fakes.claims.shut();
        TestClient client = gateway.open();
        client.send(connectWithWill("c", "will", "gone"));
        client.drop();
        fakes.claims.open();
        gateway.run();
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void retriesUntilTheWillIsStored() {
        TestClient client = gateway.connect(connectWithWill("c", "will", "gone"));
        fakes.appends.shut();
        client.drop();
        fakes.appends.fail(0);
        gateway.pass(Duration.ofSeconds(1));
        fakes.appends.fail(0);
        assertThat(fakes.metadata.size()).as("the claim has ended").isZero();
        assertThat(fakes.metadata.due()).as("the will is due until then").hasSize(1);
        fakes.appends.open();
        gateway.pass(Duration.ofSeconds(10));
        assertThat(fakes.store.appended()).hasSize(1);
        assertThat(fakes.metadata.due()).isEmpty();
    }

    @Test
    void retriesUntilTheWillIsReported() {
        fakes.reports.shut();
        gateway.connect(connectWithWill("c", "will", "gone")).drop();
        assertThat(fakes.store.appended()).hasSize(1);

        fakes.reports.fail(0);
        assertThat(fakes.metadata.due()).hasSize(1);
        fakes.reports.open();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.metadata.due()).isEmpty();
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void storesAWillOnceIfItsClientReconnectsMeanwhile() {
        TestClient client = gateway.connect(connectWithWill("c", "will", "gone"));
        fakes.appends.shut();
        client.drop();
        TestClient back = gateway.open();
        back.send(connect("c"));
        assertThat(fakes.appends.size()).isEqualTo(1);

        fakes.appends.open();
        gateway.run();

        assertThat(back.received()).containsExactly("CONNACK 0");
        assertThat(fakes.store.appended()).hasSize(1);
        assertThat(fakes.metadata.due()).isEmpty();
        back.drop();
    }

    @Test
    void releasesTheClientIdAtTheEnd() {
        gateway.connect("c").drop();
        assertThat(gateway.present()).isZero();
        gateway.connect("c");
        assertThat(gateway.present()).isEqualTo(1);
    }

    @Test
    void bugAtTheStartOfASessionLeavesNothingBehind() {
        fakes.watchesThrow = true;
        TestClient client = gateway.open();
        client.send(connect("c"));
        assertThat(client.isOpen()).isFalse();
        assertThat(client.received()).isEmpty();
        assertThat(ended("internal_error")).isEqualTo(1);
        assertThat(gateway.present()).isZero();
        fakes.watchesThrow = false;
    }

    private TestClient stopsReadingItsAnswers() {
        TestClient client = gateway.connect("c");
        client.stopReading();
        for (int i = 0; i < 20_000 && client.isRead(); i++) {
            client.write(pingReq());
        }
        assertThat(client.isRead()).isFalse();
        return client;
    }

    @Test
    void doesNotReadAClientUntilItReadsItsAnswers() {
        TestClient client = stopsReadingItsAnswers();

        client.continueReading();

        assertThat(client.isRead()).isTrue();
    }

    @Test
    void readsTheWaitingDisconnectAfterAFailedWrite() {
        TestClient client = stopsReadingItsAnswers();
        client.send(disconnect());
        assertThat(client.isOpen()).isTrue();

        client.fire(ChannelOutputShutdownEvent.INSTANCE);

        assertThat(ended("disconnect")).isOne();
    }

    @Test
    void sendsNoDisconnectBeforeTheConnAck_MQTT5_3_14_0_1() {
        TestClient first = gateway.open();
        first.send(Bytes5.resume("c", Bytes5.sessionExpiry(60)));
        first.drop();
        fakes.ends.shut();
        TestClient client = gateway.open();
        client.send(Bytes5.resume("c", Bytes5.sessionExpiry(60)));

        client.fire(new Fault(Fault.Kind.PROTOCOL, "a text frame"));

        assertThat(ended("protocol_error")).isOne();
        assertThat(client.receivedBytes()).isEmpty();
    }

    private TestClient withAMessageInFlight() {
        TestClient client = gateway.openAtFront();
        client.send(connect("MQTT", 4, 0, 0, text("c")));
        client.subscribe("a", 1);
        gateway.store("a", "unacknowledged", 1);
        client.ignore();
        return client;
    }

    @Test
    void sendsNoMessagesWhileItWaitsForTheLastAcks() {
        TestClient client = withAMessageInFlight();
        client.fire(EndRequest.STOP);

        gateway.store("a", "later", 1);
        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isTrue();
        client.send(Bytes.pubAck(1));

        assertThat(client.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doesNotWaitForAcksThatItCannotTake(boolean isParking) {
        TestClient client = withAMessageInFlight();
        fakes.releases.shut();
        fakes.appends.shut();
        if (isParking) {
            client.fire(MoveRequest.REQUIRED);
        } else {
            client.send(publish("b", "last", 1, 1), disconnect());
        }
        assertThat(client.isOpen()).isTrue();

        client.fire(EndRequest.DISMISSED);

        assertThat(client.isOpen()).isFalse();
        fakes.appends.open();
        fakes.releases.open();
    }

    /** The first filter that it is asked for is forbidden in the next task of the connection. */
    private static final class ChangingRules implements Authorizer {
        final List<ChannelPipeline> resuming = new ArrayList<>();
        final List<TopicFilter> forbidden = new ArrayList<>();

        @Override
        public boolean mayPublish(Person who, TopicName topic, Qos qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(Person who, TopicFilter filter, Qos qos) {
            if (!resuming.isEmpty()) {
                ChannelPipeline pipeline = resuming.remove(0);
                pipeline.channel().eventLoop().execute(() -> {
                    forbidden.add(filter);
                    pipeline.fireUserEventTriggered(RulesChanged.EVENT);
                });
            }
            return !forbidden.contains(filter);
        }
    }

    @Test
    void checksTheSubscriptionsAgainIfTheRulesChangeBeforeTheConnAck() {
        ChangingRules rules = new ChangingRules();
        FakePorts guarded = new FakePorts();
        guarded.authorizer = rules;
        try (TestGateway strict = new TestGateway(guarded, TestSettings.defaults())) {
            byte[] connect = connect("MQTT", 4, 0, 0, text("c"));
            TestClient first = strict.connect(connect);
            for (int i = 0; i <= Slices.SIZE; i++) {
                first.subscribe("a/" + i, 1);
            }
            first.drop();

            TestClient client = strict.open((pipeline, mqtt) -> rules.resuming.add(pipeline));
            client.send(connect);
            strict.pass(Duration.ofSeconds(1));

            assertThat(client.received()).containsExactly("CONNACK 0 present");
            assertThat(guarded.metadata.state(new ClientId("c")).subscriptions())
                    .hasSize(Slices.SIZE)
                    .doesNotContainKey(rules.forbidden.get(0));
        }
    }

    @Test
    void readsItsSocketOnceMoreBeforeAKeepAliveTimeout() {
        TestClient client = gateway.connect(connect("c", 10));
        gateway.pass(Duration.ofMillis(14_990));

        gateway.pass(Duration.ofMillis(100)); // the event loop is late
        client.send(pingReq());
        gateway.pass(Duration.ofSeconds(1));

        assertThat(client.isOpen()).isTrue();
    }
}
