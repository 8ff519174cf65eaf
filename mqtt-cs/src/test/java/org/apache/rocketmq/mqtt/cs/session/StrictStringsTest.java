// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One gateway has {@code strictStrings}, and the other one has not. */
final class StrictStringsTest {

    private static final String BAD_TOPIC = "a/" + Character.toString(0xFFFF);
    private static final byte[] RESUME = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway lenient =
            new TestGateway(fakes, TestSettings.defaults().with(s -> s.hasStrictStrings = false));
    private final TestGateway strict =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("strict")), TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        lenient.abandon();
        strict.close();
        lenient.close();
    }

    private static TestClient connected(TestGateway gateway, byte[] connect) {
        TestClient client = gateway.open();
        client.send(connect);
        client.ignore();
        return client;
    }

    static Stream<byte[]> badProperties() {
        return Stream.concat(
                Stream.of(0x01, 0x0A, 0x1F, 0x7F, 0x9F, 0xFDD0, 0xFDEF, 0xFFFE, 0x1FFFF, 0x10FFFE)
                        .map(point -> Bytes5.userProperty("note", "a" + Character.toString(point))),
                Stream.of(Bytes5.userProperty("a\tb", ""), Bytes5.contentType("a\n"), Bytes5.responseTopic(BAD_TOPIC)));
    }

    @ParameterizedTest
    @MethodSource("badProperties")
    void refusesAPropertyOnlyWithTheKey(byte[] property) {
        TestClient client = connected(strict, Bytes5.connect("c", Bytes5.requestProblemInformation(0)));
        client.send(Bytes5.publish("a", "m", 1, 7, property), Bytes5.publish("a", "m", property));
        assertThat(client.receivedBytes()).isEqualTo("4003000783");
        assertThat(client.isOpen()).isTrue();

        TestClient withWill = strict.open();
        withWill.send(Bytes5.connectWithWill("w", Bytes5.CLEAN_START, Bytes5.properties(property), "a", "gone"));
        assertThat(withWill.isOpen()).isFalse();
        assertThat(fakes.store.appended()).isEmpty();
        assertThat(strict.count("mqtt_refused_strings")).isEqualTo(3);

        connected(lenient, Bytes5.connect("other")).send(Bytes5.publish("a", "m", 1, 7, property));
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0x20, 0x7E, 0xA0, 0xFDCF, 0xFDF0, 0xFEFF, 0xFFFD, 0x1F600, 0x1FDD0})
    void acceptsOtherCharacters(int point) {
        String text = Character.toString(point);
        TestClient client = connected(strict, Bytes5.connect("c"));
        client.send(Bytes5.publish("a/" + text, "m\n", 1, 7, Bytes5.userProperty(text, text)));
        assertThat(client.receivedBytes()).isEqualTo("40020007");
    }

    @Test
    void refusesATopic() {
        TestClient modern = connected(strict, Bytes5.connect("modern", Bytes5.requestProblemInformation(0)));
        modern.send(Bytes5.publish(BAD_TOPIC, "m", 2, 7));
        assertThat(modern.receivedBytes()).isEqualTo("5003000790");

        TestClient old = strict.connect("old");
        old.send(Bytes.publish(BAD_TOPIC, "m", 1, 7));
        assertThat(old.isOpen()).isFalse();

        TestClient withWill = strict.open();
        withWill.send(Bytes.connectWithWill("w", BAD_TOPIC, "gone"));
        assertThat(withWill.received()).containsExactly("CONNACK 5");
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void aServicesMessageArrivesWithItsOtherProperties() {
        TestClient guarded = connected(strict, Bytes5.connect("guarded"));
        TestClient other = connected(lenient, Bytes5.connect("other"));
        for (TestClient each : List.of(guarded, other)) {
            each.send(Bytes5.subscribe(1, "a", 1));
            each.ignore();
        }
        List<UserProperty> ofUser = List.of(new UserProperty("trace", "x\ny"), new UserProperty("unit", "kelvin"));
        strict.store(new Message(new TopicName("a"), Payload.ofUtf8("reading"), Qos.AT_LEAST_ONCE, false, null)
                .with(new PublishProperties(false, 0, "mime\r", new TopicName(BAD_TOPIC), null, ofUser)));
        lenient.run();

        assertThat(new String(guarded.takenBytes(), StandardCharsets.UTF_8))
                .contains("kelvin", "reading")
                .doesNotContain("trace", "mime", BAD_TOPIC);
        assertThat(new String(other.takenBytes(), StandardCharsets.UTF_8)).contains("x\ny", "mime", BAD_TOPIC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/#", "$share/g/a/#"})
    void skipsAndCountsAServicesTopic(String filter) {
        TestClient client = strict.connect("c");
        client.subscribe(filter, 1);
        strict.store(BAD_TOPIC, "bad", 1);
        strict.store("a/b", "later", 1);
        assertThat(client.payloads()).containsExactly("later");
        assertThat(strict.count("mqtt_discard", "reason", "disallowed_topic")).isEqualTo(1);
    }

    @Test
    void skipsARetainedMessage() {
        connected(lenient, Bytes5.connect("p")).send(Bytes5.retain(BAD_TOPIC, "bad"), Bytes5.retain("a/b", "good"));
        TestClient client = strict.connect("c");
        client.send(Bytes.subscribe(1, "a/#", 1));
        assertThat(client.payloads()).containsExactly("good");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void freesAClientThatAMessageInFlightHasLockedOut(int qos) {
        TestClient client = lenient.connect(RESUME);
        client.subscribe("a/#", qos);
        lenient.store(BAD_TOPIC, "bad", qos);
        assertThat(client.payloads()).containsExactly("bad");
        client.drop();
        lenient.store("a/b", "later", qos);

        client = strict.open();
        client.send(RESUME);
        lenient.run();
        strict.run();
        assertThat(client.payloads()).containsExactly("later");
        assertThat(strict.count("mqtt_discard", "reason", "disallowed_topic")).isEqualTo(1);
    }
}
