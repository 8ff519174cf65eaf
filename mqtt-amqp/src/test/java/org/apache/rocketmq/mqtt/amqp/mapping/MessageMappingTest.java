// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.LongStringHelper;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageMappingTest {

    private static final long NOW = 1_000_000;
    private static final ClientId CLIENT = new ClientId("pump");
    private static final ClientId SERVICE = ServiceIds.newConnectionOf(new ClientId("erp"), Host.system());
    private static final Delivery.Queued SOURCE = new Delivery.Queued(new QueueName("%LMQ%a"), "broker-a", 3, 4_711);
    private static final Date TIME = Date.from(Instant.ofEpochSecond(77));

    private static BasicProperties.Builder persistent() {
        return new BasicProperties.Builder().deliveryMode(2);
    }

    private static BasicProperties.Builder header(String name, Object value) {
        return persistent().headers(Map.of(name, value));
    }

    private static Message published(String exchange, BasicProperties.Builder properties) throws IOException {
        return MessageMapping.toMessage(
                new AmqpMessage(exchange, "a.b", transmitted(properties.build()), new byte[1]), SERVICE, NOW);
    }

    private static Message ofDevice(String topic, PublishProperties properties) {
        return new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_MOST_ONCE, false, CLIENT, 0, properties);
    }

    private static BasicProperties delivered(Message message) {
        return MessageMapping.toAmqp(message, SOURCE, NOW + 500).properties();
    }

    private static BasicProperties transmitted(BasicProperties properties) throws IOException {
        byte[] frame = properties.toFrame(1, 0).getPayload();
        assertThat(frame.length).isLessThan(131_000);
        return new BasicProperties(new DataInputStream(new ByteArrayInputStream(frame, 2, frame.length - 2)));
    }

    static Stream<BasicProperties.Builder> properties() {
        return Stream.of(
                new BasicProperties.Builder(),
                persistent(),
                persistent().deliveryMode(1),
                persistent().contentType("a\0"),
                persistent().contentEncoding("gzip"),
                persistent().priority(0),
                persistent().correlationId("\0"),
                persistent().correlationId("amq.base64.QQ"),
                persistent().replyTo("logs/a"),
                persistent().expiration("1500"),
                persistent().messageId("m"),
                persistent().timestamp(TIME),
                persistent().type("t"),
                persistent().userId("u"),
                persistent().appId("a"),
                persistent().clusterId("c"),
                header("h", "text"),
                header("h", "two\nlines"),
                header("h", 7L),
                header("x-mqtt-qos", "0"),
                header(AmqpProperty.NAME, "AAA="),
                header("h", LongStringHelper.asLongString(new byte[] {-1})),
                header("h", Map.of("list", List.of(1, true, TIME, new BigDecimal("1.50")))));
    }

    @ParameterizedTest
    @MethodSource("properties")
    void consumersGetThePropertiesOfPublishers(BasicProperties.Builder properties) throws IOException {
        BasicProperties sent = transmitted(properties.build());
        assertThat(delivered(published("logs", properties))).isEqualTo(sent);

        Map<String, Object> withOrigin = new HashMap<>(Headers.of(sent));
        withOrigin.putAll(Map.of("clientId", SERVICE.value(), "originMqttTopic", "a/b"));
        assertThat(transmitted(delivered(published("amq.topic", properties))))
                .isEqualTo(transmitted(sent.builder().headers(withOrigin).build()));
    }

    @Test
    void addsNoPropertyIfMqttExpressesAll() throws IOException {
        assertThat(published("amq.topic", persistent()).properties()).isSameAs(PublishProperties.NONE);
        assertThat(published(
                                "amq.topic",
                                header("unit", "K").contentType("text/plain").correlationId("7"))
                        .properties())
                .usingRecursiveComparison()
                .isEqualTo(new PublishProperties(
                        false, 0, "text/plain", null, Payload.ofUtf8("7"), List.of(new UserProperty("unit", "K"))));
    }

    @Test
    void devicesGetSimpleHeadersAsText() throws IOException {
        Message message = published(
                "amq.topic",
                persistent()
                        .expiration("1500")
                        .replyTo("answers")
                        .headers(Map.of(
                                "n", 7, "at", TIME, "list", List.of(1), "x-mqtt-qos", 2, "x-mqtt-retain", true)));

        assertThat(message.qos()).isEqualTo(Qos.EXACTLY_ONCE);
        assertThat(message.retain()).isTrue();
        assertThat(message.properties().expiresAtMillis()).isEqualTo(NOW + 1_500);
        assertThat(message.properties().responseTopic()).hasToString("$amqp/amq.default/answers");
        assertThat(AmqpProperty.removeFrom(message.properties().userProperties()))
                .containsExactlyInAnyOrder(new UserProperty("n", "7"), new UserProperty("at", "77"));
        assertThat(delivered(message).getHeaders())
                .containsEntry("x-mqtt-publish-qos", 2)
                .containsEntry("x-mqtt-publish-retain", true);
    }

    static Stream<BasicProperties.Builder> invalid() {
        return Stream.of(
                persistent().expiration("-1"),
                persistent().expiration("9".repeat(20)),
                header("x-mqtt-qos", 3),
                header("x-mqtt-retain", "yes"),
                header("x-reply-to-topic", "$amqp.logs.a"),
                header("h", "x".repeat(50_000)));
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void refusesInvalidProperties(BasicProperties.Builder properties) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> published("amq.topic", properties))
                .withMessageContaining("(expected: ");
    }

    @Test
    void convertsThePropertiesOfADevice() {
        List<UserProperty> users = List.of(
                new UserProperty("unit", "K"),
                new UserProperty("unit", "C"),
                new UserProperty("clientId", "other"),
                new UserProperty("x-mqtt-retain", "true"));
        PublishProperties sent = new PublishProperties(
                true, NOW + 2_000, "text/plain", new TopicName("r/1"), Payload.ofUtf8("7"), users);

        assertThat(delivered(ofDevice("a/b", sent)))
                .isEqualTo(new BasicProperties.Builder()
                        .deliveryMode(1)
                        .contentType("text/plain")
                        .expiration("1500")
                        .correlationId("7")
                        .replyTo("amq.reply-topic.r.1")
                        .messageId("broker-a-4711")
                        .headers(Map.of(
                                "unit", "K", "clientId", "pump", "originMqttTopic", "a/b", "x-reply-to-topic", "r.1"))
                        .build());
    }

    @Test
    void aDeviceCannotDirectAnAnswerToAQueue() {
        BasicProperties request = delivered(ofDevice(
                "a", new PublishProperties(false, 0, null, new TopicName("$amqp/amq.default/jobs"), null, List.of())));

        assertThat(request.getReplyTo()).isNull();
        assertThat(request.getHeaders()).doesNotContainKey("x-reply-to-topic");
    }

    @Test
    void answersHaveTheBinaryCorrelationData() throws IOException {
        for (Payload data : List.of(Payload.of(new byte[] {-1, 0, 7}), Payload.ofUtf8("amq.base64.QQ"))) {
            BasicProperties request =
                    delivered(ofDevice("a", new PublishProperties(false, 0, null, null, data, List.of())));

            assertThat(published("amq.topic", persistent().correlationId(request.getCorrelationId()))
                            .properties()
                            .correlationData())
                    .usingRecursiveComparison()
                    .isEqualTo(data);
            assertThat(published("amq.topic", persistent().headers(request.getHeaders()))
                            .properties()
                            .correlationData())
                    .usingRecursiveComparison()
                    .isEqualTo(data);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {63, 64, 8_000})
    void deliveriesFitWithLongValues(int characters) throws IOException {
        String text = "😀".repeat(characters);
        List<UserProperty> users = new ArrayList<>(List.of(new UserProperty(text, text)));
        for (int i = 0; i < 600; i++) {
            users.add(new UserProperty("n" + i, text));
        }
        PublishProperties sent =
                new PublishProperties(false, 1, text, new TopicName(text), Payload.ofUtf8(text), users);

        AmqpMessage delivery = MessageMapping.toAmqp(ofDevice("$amqp/" + text + '/' + text, sent), SOURCE, NOW);

        assertThat(List.of(delivery.exchange(), delivery.routingKey())).containsOnly("😀".repeat(63));
        assertThat(transmitted(delivery.properties()).getHeaders()).containsKeys("originMqttTopic", "clientId");
    }

    @Test
    void publishersCannotChooseTheirIdentity() throws IOException {
        Message sent = published("amq.topic", header("clientId", "other").userId("admin"));
        Message ofApi = new Message(sent.topic(), sent.payload(), sent.qos(), false, null, 0, sent.properties());

        assertThat(delivered(sent).getHeaders()).containsEntry("clientId", SERVICE.value());
        assertThat(delivered(ofApi).getUserId()).isNull();
        assertThat(delivered(ofApi).getHeaders()).containsOnlyKeys("originMqttTopic");
    }

    @Test
    void deliversMessagesWithDamagedOriginalProperties() throws IOException {
        String intact = OriginalProperties.encode(header("h", Map.of("list", List.of("a", TIME, BigDecimal.TEN)))
                .type("t")
                .build());
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            char[] damaged = intact.toCharArray();
            damaged[random.nextInt(damaged.length)] = (char) random.nextInt('+', 'z');
            PublishProperties sent = PublishProperties.NONE.withUserProperties(
                    List.of(new UserProperty(AmqpProperty.NAME, new String(damaged))));

            assertThat(transmitted(delivered(ofDevice("a", sent))).getHeaders()).containsKey("clientId");
        }
    }
}
