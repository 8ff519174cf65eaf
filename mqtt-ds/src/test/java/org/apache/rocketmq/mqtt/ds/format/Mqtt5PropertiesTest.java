// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0 properties of messages that devices publish. */
final class Mqtt5PropertiesTest {

    /** UTF-8 bytes of all properties of a RocketMQ message. */
    private static final int ROCKETMQ_LIMIT = 32_767;

    /** Names of light queues and their offsets, and what brokers add. */
    private static final int RESERVED = 12_000 + 400 * 20 + 500;

    private static final List<QueueName> MOST_QUEUES =
            Collections.nCopies(400, new QueueName("%LMQ%" + "q".repeat(24)));

    private static final PublishProperties FULL = new PublishProperties(
            true,
            1_800_000_000_123L,
            "text/plain",
            new TopicName("answers/7"),
            Payload.ofUtf8("request-7"),
            List.of(new UserProperty("unit", "°C"), new UserProperty("a b", "1"), new UserProperty("unit", "K")));

    @Test
    void returnsAllPropertiesUnchanged_MQTT5_3_3_2_4() {
        assertSame(roundTrip(message("a", "hello", FULL)), FULL);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_800_000_000_123L})
    void copiesForAMaximumAgeKeepTheExpiryOfTheSender(long own) {
        PublishProperties sent = PublishProperties.NONE.expiringAt(own);
        PublishProperties read =
                roundTrip(message("a", "x", sent.limitedTo(9).limitedTo(7))).properties();
        assertThat(read.expiresAtMillis()).isEqualTo(7);
        assertThat(read.withoutLimit()).isEqualTo(sent);
    }

    @Test
    void keepsPayloadFormat0_MQTT5_3_3_2_4() {
        PublishProperties bytes = new PublishProperties(false, 0, null, null, null, List.of(), true);
        assertThat(encode("a", bytes).properties()).containsEntry("mqttPayloadFormat", "0");
        assertThat(roundTrip(message("a", "hello", bytes)).properties()).isEqualTo(bytes);
    }

    @Test
    void keepsTheOrderAndDuplicatesOfUserProperties_MQTT5_3_3_2_18() {
        List<UserProperty> read =
                roundTrip(message("a", "hello", FULL)).properties().userProperties();
        assertThat(read).containsExactlyElementsOf(FULL.userProperties());
    }

    @Test
    void setsThePropertiesThatServicesRead() {
        Map<String, String> properties = encode("a", FULL).properties();
        assertThat(properties)
                .containsEntry("mqttExpireAt", "1800000000123")
                .containsEntry("mqttPayloadFormat", "1")
                .containsEntry("mqttContentType", "text/plain")
                .containsEntry("mqttResponseTopic", "answers/7")
                .containsEntry("mqttCorrelation", "cmVxdWVzdC03")
                .containsEntry("KEYS", "request-7")
                .containsEntry("mqttUserProperties", "[[\"unit\",\"°C\"],[\"a b\",\"1\"],[\"unit\",\"K\"]]")
                .containsEntry("unit", "°C")
                .doesNotContainKey("a b");
    }

    @Test
    void aMessageWithoutPropertiesHasNoneInRocketMq() {
        MessageCodec.Encoded encoded = encode("a", PublishProperties.NONE);
        assertThat(encoded.properties()).doesNotContainKey("mqttUserProperties").doesNotContainKey("KEYS");
        assertThat(roundTrip(message("a", "x", PublishProperties.NONE)).properties())
                .isSameAs(PublishProperties.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\u0001x\u0002", "\t", "a\u007Fb", "\"]],\\", "\u2028", "😀", "=&<>'"})
    void storesValuesThatRocketMqPropertiesCannotHold(String text) {
        PublishProperties odd = new PublishProperties(
                false,
                0,
                text,
                null,
                Payload.ofUtf8(text),
                List.of(new UserProperty(text, text), new UserProperty("name", text), new UserProperty("", "")));
        assertSame(roundTrip(message("a", "hello", odd)), odd);
        assertSame(roundTrip(message("a", "", odd)), odd);
        assertThat(roundTrip(message("a", "hello", odd)).payload().utf8()).isEqualTo("hello");
        assertThat(roundTrip(message("a", "", odd)).payload().isEmpty()).isTrue();

        MessageCodec.Encoded forServices = MessageCodec.encodeForServices(message("a", "hello", odd), "key");
        assertThat(forServices.body().utf8()).isEqualTo("hello");
        assertThat(forServices.hasRoomFor(MOST_QUEUES)).isTrue();
        assertThat(forServices.properties().values()).allMatch(value -> value.matches("\\P{Cc}+"));
    }

    @Test
    void escapedValuesAreInOneJsonObject() {
        PublishProperties sent = new PublishProperties(
                false, 0, "a\nb\u0085", null, Payload.EMPTY, List.of(new UserProperty("unit", "\u007F")));

        assertThat(MessageCodec.encodeForServices(message("a", "x", sent), "key")
                        .properties())
                .containsEntry(
                        "mqttEscapedProperties", "{\"mqttContentType\":\"a\\nb\\u0085\",\"mqttCorrelation\":\"\"}")
                .containsEntry("mqttUserProperties", "[[\"unit\",\"\\u007f\"]]")
                .doesNotContainKeys("mqttContentType", "mqttCorrelation", "unit");
    }

    /** Gateways of 2.2.0 know only this place. */
    @Test
    void theFormForFormat6HasAnEmptyValueInTheBody() {
        MessageCodec.Encoded encoded = encode("a", new PublishProperties(false, 0, "", null, null, List.of()));

        assertThat(encoded.body().utf8()).isEqualTo("{\"mqttContentType\":\"\"}x");
        assertThat(encoded.properties())
                .containsEntry("mqttPropertiesInBody", "22")
                .doesNotContainKey("mqttEscapedProperties");
    }

    @ParameterizedTest
    @CsvSource({"6000, true, true", "12000, true, false", "29000, true, false", "33000, false, true"})
    void onlyPropertiesThatRocketMqCannotHoldComeBeforeThePayload(int size, boolean isPayload, boolean hasRoom) {
        PublishProperties sent =
                withUserProperties(new UserProperty("log", "x".repeat(size)), new UserProperty("unit", "K"));

        MessageCodec.Encoded encoded = MessageCodec.encodeForServices(message("a", "hello", sent), "key");

        assertThat(encoded.body().utf8().equals("hello")).isEqualTo(isPayload);
        assertThat(encoded.hasRoomFor(MOST_QUEUES)).isEqualTo(hasRoom);
        assertThat(encoded.hasRoomFor(MOST_QUEUES.subList(0, 5))).isTrue();
        assertThat(encoded.properties()).containsEntry("unit", "K");
        assertSame(roundTrip(message("a", "hello", sent)), sent);
    }

    @Test
    void onlyPrintableCorrelationDataBecomeAKey() {
        for (byte[] data : new byte[][] {{}, {'a', ' ', 'b'}, {1, 2}, {(byte) 0xC3, (byte) 0xA9}, {0x7F}}) {
            assertThat(encode("a", correlated(data)).properties())
                    .as(Arrays.toString(data))
                    .doesNotContainKey("KEYS");
            assertSame(roundTrip(message("a", "x", correlated(data))), correlated(data));
        }
    }

    private static PublishProperties correlated(byte[] data) {
        return new PublishProperties(false, 0, null, null, Payload.of(data), List.of());
    }

    /** A device must not give orders to the broker, and not state facts in the name of the gateway. */
    @Test
    void aDeviceCannotForgeThePropertiesOfRocketMqAndTheGateway() throws Exception {
        List<String> names = new ArrayList<>(List.of(
                "mqttAnything",
                "INNER_NEW",
                "TIMER_NEW",
                "_SYS_NEW",
                "__RMQ.TRANSIENT.X",
                "NEW_ORDER_OF_LATER_RELEASE"));
        names.addAll(MessageConst.STRING_HASH_SET);
        names.addAll(constantsOf(MessageConst.class));
        names.addAll(constantsOf(MessageProperties.class));
        names.remove(MessageProperties.DEVICE_TAG); // a value, which is no name
        Map<String, String> plain = encode("a", PublishProperties.NONE).properties();
        List<String> differing =
                List.of(MessageProperties.UNIQUE_KEY, MessageProperties.STAMPED_KEY, MessageProperties.USER_PROPERTIES);
        for (String name : names) {
            Map<String, String> forged = encode("a", withUserProperties(new UserProperty(name, "forged")))
                    .properties();
            if (!differing.contains(name)) {
                assertThat(forged.get(name)).as(name).isEqualTo(plain.get(name));
            }
            assertThat(forged.get(name)).as(name).isNotEqualTo("forged");
        }
    }

    private static List<String> constantsOf(Class<?> type) throws IllegalAccessException {
        List<String> constants = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.getType() == String.class) {
                constants.add((String) field.get(null));
            }
        }
        return constants;
    }

    @Test
    void copiesForFiltersAreNoFurtherUserProperties() {
        PublishProperties sent = withUserProperties(new UserProperty("room", "1"), new UserProperty("floor", "2"));
        assertThat(encode("a", sent).properties()).containsEntry("room", "1").containsEntry("floor", "2");
        assertSame(roundTrip(roundTrip(message("a", "x", sent))), sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 4_000, 60_000})
    void storesPropertiesOfAnySizeWithinTheLimitOfRocketMq(int topicLength) {
        String topic = "t".repeat(topicLength);
        PublishProperties large = new PublishProperties(
                true,
                1,
                "é".repeat(30_000),
                new TopicName("r".repeat(65_000)),
                Payload.of(new byte[65_535]),
                IntStream.range(0, 2_000)
                        .mapToObj(i -> new UserProperty("name" + i, "é".repeat(i % 50)))
                        .toList());
        MessageCodec.Encoded encoded = encode(topic, large);
        assertThat(sizeOf(encoded.properties()) + RESERVED + topicLengthInKeys(encoded))
                .isLessThan(ROCKETMQ_LIMIT);
        assertSame(roundTrip(message(topic, "hello", large)), large);
        assertThat(roundTrip(message(topic, "hello", large)).payload().utf8()).isEqualTo("hello");
        assertThat(roundTrip(message(topic, "hello", large)).topic().value()).isEqualTo(topic);
    }

    /** In compaction topics, the MQTT topic is also the key. */
    private static int topicLengthInKeys(MessageCodec.Encoded encoded) {
        return encoded.properties().getOrDefault("originMqttTopic", "").length();
    }

    private static int sizeOf(Map<String, String> properties) {
        return MessageDecoder.messageProperties2String(properties).getBytes(StandardCharsets.UTF_8).length;
    }

    @Test
    void returnsRandomPropertiesUnchanged() {
        Random random = new Random(5);
        for (int i = 0; i < 3_000; i++) {
            PublishProperties sent = random(random);
            String topic = "t/" + "x".repeat(random.nextInt(10) == 0 ? 5_000 : 3);
            Message message = message(topic, random.nextBoolean() ? "" : text(random), sent);
            Message read = roundTrip(message);
            assertSame(read, sent);
            assertThat(read.topic()).isEqualTo(message.topic());
            assertThat(read.payload().utf8()).isEqualTo(message.payload().utf8());
            assertThat(read.publisher()).isEqualTo(message.publisher());
            assertThat(sizeOf(encode(topic, sent).properties()) + RESERVED).isLessThan(ROCKETMQ_LIMIT);
        }
    }

    private static PublishProperties random(Random random) {
        byte[] correlation = new byte[random.nextInt(20)];
        random.nextBytes(correlation);
        return new PublishProperties(
                random.nextBoolean(),
                random.nextBoolean() ? 0 : 1 + random.nextInt(Integer.MAX_VALUE),
                random.nextBoolean() ? null : text(random),
                random.nextBoolean() ? null : new TopicName("r/" + random.nextInt()),
                random.nextBoolean() ? null : Payload.of(correlation),
                IntStream.range(0, random.nextInt(5))
                        .mapToObj(i -> new UserProperty(text(random), text(random)))
                        .toList());
    }

    private static String text(Random random) {
        int length = random.nextInt(50) == 0 ? 12_000 : random.nextInt(8);
        return random.ints(length, 1, 0x3000)
                .map(c -> random.nextBoolean() ? 'a' + c % 26 : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static PublishProperties withUserProperties(UserProperty... properties) {
        return new PublishProperties(false, 0, null, null, null, List.of(properties));
    }

    private static Message message(String topic, String payload, PublishProperties properties) {
        return new Message(
                        new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, new ClientId("device"))
                .with(properties);
    }

    private static MessageCodec.Encoded encode(String topic, PublishProperties properties) {
        return MessageCodec.encode(message(topic, "x", properties), MessageClientIDSetter.createUniqID());
    }

    /** Both forms must give the same message, and stay within RocketMQ's limit. */
    private static Message roundTrip(Message message) {
        MessageCodec.Encoded forGateways = MessageCodec.encode(message, MessageClientIDSetter.createUniqID());
        MessageCodec.Encoded forServices =
                MessageCodec.encodeForServices(message, MessageClientIDSetter.createUniqID());
        assertThat(forGateways.hasRoomFor(MOST_QUEUES)).isTrue();
        assertThat(sizeOf(forServices.properties()) + (forServices.hasRoomFor(MOST_QUEUES) ? RESERVED : 2_000))
                .isLessThan(ROCKETMQ_LIMIT);
        Message read = decoded(forServices);
        Message other = decoded(forGateways);
        assertSame(read, other.properties());
        assertThat(read.topic()).isEqualTo(other.topic());
        assertThat(read.payload().utf8()).isEqualTo(other.payload().utf8());
        return read;
    }

    private static Message decoded(MessageCodec.Encoded encoded) {
        MessageExt stored = new MessageExt();
        stored.setTopic("parent");
        stored.setBody(encoded.body().bytes());
        String onTheWire = MessageDecoder.messageProperties2String(encoded.properties());
        MessageAccessor.setProperties(stored, MessageDecoder.string2messageProperties(onTheWire));
        assertThat(MessageCodec.invalidProperties(stored)).isEmpty();
        return Objects.requireNonNull(MessageCodec.decode(stored));
    }

    private static void assertSame(Message read, PublishProperties sent) {
        PublishProperties properties = read.properties();
        assertThat(bytes(properties.correlationData())).isEqualTo(bytes(sent.correlationData()));
        assertThat(withoutCorrelation(properties)).isEqualTo(withoutCorrelation(sent));
    }

    private static byte @Nullable [] bytes(@Nullable Payload payload) {
        return payload == null ? null : payload.bytes();
    }

    private static PublishProperties withoutCorrelation(PublishProperties all) {
        return new PublishProperties(
                all.isText(),
                all.expiresAtMillis(),
                all.contentType(),
                all.responseTopic(),
                null,
                all.userProperties());
    }
}
