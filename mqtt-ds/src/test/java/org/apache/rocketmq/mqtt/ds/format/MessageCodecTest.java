// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageCodecTest {

    @Test
    void decodesAnEncodedMessageUnchanged() {
        Message message = message("a/b", Payload.ofUtf8("hello"), Qos.EXACTLY_ONCE);
        assertThat(roundTrip(message).topic()).isEqualTo(message.topic());
        assertThat(roundTrip(message).payload().utf8()).isEqualTo("hello");
        assertThat(roundTrip(message).qos()).isEqualTo(Qos.EXACTLY_ONCE);
        assertThat(roundTrip(message).publisher()).isEqualTo(new ClientId("device"));
        assertThat(roundTrip(message).retain()).isTrue();
    }

    @Test
    void keepsTheUserWithoutItsTenant() {
        Message message = message("a", Payload.EMPTY, Qos.AT_MOST_ONCE);

        assertThat(roundTrip(message.withUser(new Tenant("acme").qualify("anna")))
                        .user())
                .isEqualTo("anna");
        assertThat(roundTrip(message.withUser("")).user()).isNull();
    }

    @Test
    void theNameOfAUserCannotForgeAProperty() {
        Message read = roundTrip(message("a", Payload.EMPTY, Qos.AT_MOST_ONCE).withUser("a\u0002clientId\u0001other"));

        assertThat(read.publisher()).isEqualTo(new ClientId("device"));
        assertThat(read.user()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqttUsername", "MqttUsername", "username", "userName", "user", "clientid", "client_id"})
    void noUserPropertyPassesForTheUserOrTheClient(String name) {
        Message message = message("a", Payload.EMPTY, Qos.AT_MOST_ONCE)
                .with(PublishProperties.NONE.withUserProperties(List.of(new UserProperty(name, "root"))));

        assertThat(MessageCodec.encode(message, "1").properties()).doesNotContainKey(name);
        assertThat(roundTrip(message).user()).isNull();
        assertThat(roundTrip(message).properties()).isEqualTo(message.properties());
    }

    @Test
    void aServiceThatNamesAClientStillAsksForItsReceiptAsAService() {
        MessageExt stored =
                stored("parent", "open", Map.of("clientId", "lock", "mqttUsername", "anna", "mqttReceipt", "order 7"));
        stored.setMsgId("1");

        Message read = decoded(stored);

        assertThat(read.properties().receipt()).isNotNull();
        assertThat(read.publisher()).isNull();
        assertThat(read.user()).isNull();
    }

    @Test
    void aClientWithALongIdDoesNotAskForAReceiptAsAService() {
        Message message = new Message(
                        new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, new ClientId("c".repeat(1_025)))
                .with(PublishProperties.NONE.withReceipt(new ReceiptRequest("parent.1", "order 7")));

        assertThat(roundTrip(message).publisher()).isNotNull();
    }

    @Test
    void distinguishesAnEmptyPayloadFromOneByte() {
        assertThat(roundTrip(message("a", Payload.EMPTY, Qos.AT_MOST_ONCE))
                        .payload()
                        .size())
                .isZero();
        assertThat(roundTrip(message("a", Payload.of(new byte[1]), Qos.AT_MOST_ONCE))
                        .payload()
                        .size())
                .isOne();
    }

    @Test
    void storesALongTopicInTheBody() {
        Message message = message("é/".repeat(21_000) + "x", Payload.ofUtf8("hello"), Qos.AT_LEAST_ONCE);
        MessageCodec.Encoded encoded = MessageCodec.encode(message, MessageClientIDSetter.createUniqID());
        assertThat(MessageDecoder.messageProperties2String(encoded.properties()))
                .hasSizeLessThan(10_000);
        assertThat(roundTrip(message).topic()).isEqualTo(message.topic());
        assertThat(roundTrip(message).payload().utf8()).isEqualTo("hello");
    }

    @Test
    void setsThePropertiesThatBackendServicesKnow() {
        Map<String, String> properties = MessageCodec.encode(
                        message("a/b", Payload.EMPTY, Qos.AT_LEAST_ONCE), MessageClientIDSetter.createUniqID())
                .properties();
        assertThat(properties)
                .containsEntry("originMqttTopic", "a/b")
                .containsEntry("qosLevel", "1")
                .containsEntry("clientId", "device")
                .containsEntry("retain", "true")
                .containsEntry("IS_EMPTY_MSG", "true")
                .containsEntry("TAGS", "MQTT_COMMON");
    }

    /** Without the property WAIT, a broker waits for its disk and slaves as it is configured. */
    @Test
    void aSmallMessageHasOnlyPropertiesThatAreRead() {
        MessageCodec.Encoded encoded = MessageCodec.encode(
                message("a/b", Payload.ofUtf8("21.5"), Qos.AT_LEAST_ONCE), MessageClientIDSetter.createUniqID());
        assertThat(encoded.properties())
                .containsOnlyKeys(
                        "UNIQ_KEY",
                        "mqttGateway",
                        "mqttKey",
                        "mqttDigest",
                        "TAGS",
                        "clientId",
                        "qosLevel",
                        "retain",
                        "IS_EMPTY_MSG",
                        "originMqttTopic");
    }

    @Test
    void usesTheRocketMqTopicAndQos1ForAPlainMessage() {
        Message read = decoded(stored("orders", "body", Map.of()));
        assertThat(read.topic().value()).isEqualTo("orders");
        assertThat(read.qos()).isEqualTo(Qos.AT_LEAST_ONCE);
        assertThat(read.publisher()).isNull();
        assertThat(read.payload().utf8()).isEqualTo("body");
    }

    @Test
    void findsTheTopicInTheNamesOfLightQueues() {
        Message read = decoded(stored("a", "body", Map.of("INNER_MULTI_DISPATCH", "%LMQ%a%+%,%LMQ%a%r1%")));
        assertThat(read.topic().value()).isEqualTo("a/r1");
    }

    @Test
    void readsTheQosOfRocketmqMqttFromExtData() {
        assertThat(decoded(stored("a", "b", Map.of("extData", "{\"qosLevel\":\"0\"}")))
                        .qos())
                .isEqualTo(Qos.AT_MOST_ONCE);
        assertThat(decoded(stored("a", "b", Map.of("extData", "no json"))).qos())
                .isEqualTo(Qos.AT_LEAST_ONCE);
        assertThat(decoded(stored("a", "b", Map.of("extData", "[1]"))).qos()).isEqualTo(Qos.AT_LEAST_ONCE);
    }

    /**
     * Like the examples of rocketmq-mqtt 1.0.1, which name the queue with {@code TopicUtils.wrapP2pLmq} and set no
     * topic.
     */
    @Test
    void usesTheTopicOfRocketmqMqttForAMessageToOneClient() {
        Message read = decoded(stored("demo", "body", Map.of("INNER_MULTI_DISPATCH", "%LMQ%%p2p%device-7%")));
        assertThat(read.topic().value()).isEqualTo("/p2p/device-7/");
    }

    @Test
    void showsTheRealTopicOfExtDataToDevices() {
        MessageExt stored = stored(
                "demo",
                "body",
                Map.of("originMqttTopic", "demo/r1", "extData", "{\"qosLevel\":\"2\",\"mqttRealTopic\":\"shown/r1\"}"));
        assertThat(decoded(stored).topic().value()).isEqualTo("shown/r1");
        assertThat(decoded(stored).qos()).isEqualTo(Qos.EXACTLY_ONCE);
        assertThat(MessageCodec.topicOf(stored)).isEqualTo(new TopicName("demo/r1"));
    }

    @Test
    void findsTheLightQueuesInWhichTheBrokerAssignedOffsets() {
        MessageExt batched = stored("a", "b", Map.of("INNER_MULTI_DISPATCH", "%LMQ%a%r1%"));
        assertThat(MessageCodec.indexedQueues(batched)).isEmpty();
        MessageAccessor.putProperty(batched, "INNER_MULTI_QUEUE_OFFSET", "7");
        assertThat(MessageCodec.indexedQueues(batched)).containsExactly("%LMQ%a%r1%");
        assertThat(MessageCodec.offsetIn(batched, "%LMQ%a%r1%")).isEqualTo(7);
        assertThat(MessageCodec.offsetIn(batched, "%LMQ%another%")).isEqualTo(-1);
    }

    @Test
    void returnsNullForAnInvalidTopic() {
        assertThat(MessageCodec.decode(stored("a", "b", Map.of("originMqttTopic", "a/#"))))
                .isNull();
        assertThat(MessageCodec.decode(stored("a", "b", Map.of("mqttTopicInBody", "99"))))
                .isNull();
        assertThat(MessageCodec.decode(stored("a", "b", Map.of("mqttTopicInBody", "x"))))
                .isNull();
    }

    private static Message message(String topic, Payload payload, Qos qos) {
        return new Message(new TopicName(topic), payload, qos, true, new ClientId("device"));
    }

    private static Message roundTrip(Message message) {
        MessageCodec.Encoded encoded = MessageCodec.encode(message, MessageClientIDSetter.createUniqID());
        MessageExt stored = new MessageExt();
        stored.setTopic("parent");
        stored.setBody(encoded.body().bytes());
        String onTheWire = MessageDecoder.messageProperties2String(encoded.properties());
        MessageAccessor.setProperties(stored, MessageDecoder.string2messageProperties(onTheWire));
        return decoded(stored);
    }

    private static Message decoded(MessageExt stored) {
        Message message = MessageCodec.decode(stored);
        assertThat(message).isNotNull();
        return java.util.Objects.requireNonNull(message);
    }

    private static MessageExt stored(String topic, String body, Map<String, String> properties) {
        MessageExt stored = new MessageExt();
        stored.setTopic(topic);
        stored.setBody(body.getBytes(StandardCharsets.UTF_8));
        properties.forEach(stored::putUserProperty);
        return stored;
    }
}
