// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0 properties of messages that backend services send with the RocketMQ SDK. */
final class ServicePropertiesTest {

    private static final long STORED_AT = 1_800_000_000_000L;

    @Test
    void readsAllPropertiesOfAService() {
        PublishProperties read = read(Map.of(
                "mqttExpirySeconds", "60",
                "mqttPayloadFormat", "1",
                "mqttContentType", "text/plain",
                "mqttResponseTopic", "answers/7",
                "mqttCorrelation", "cmVxdWVzdC03",
                "mqttUserProperties", "[[\"unit\",\"K\"],[\"count\",7]]",
                "plain", "for other services"));
        assertThat(read.expiresAtMillis()).isEqualTo(STORED_AT + 60_000);
        assertThat(read.isText()).isTrue();
        assertThat(read.contentType()).isEqualTo("text/plain");
        assertThat(read.responseTopic()).isEqualTo(new TopicName("answers/7"));
        assertThat(Objects.requireNonNull(read.correlationData()).utf8()).isEqualTo("request-7");
        assertThat(read.userProperties())
                .containsExactly(new UserProperty("unit", "K"), new UserProperty("count", "7"));
    }

    @Test
    void aPlainMessageHasNoMqttProperties() {
        assertThat(read(Map.of("plain", "x", "TTL", "5", "KEYS", "k"))).isSameAs(PublishProperties.NONE);
    }

    @Test
    void copiesKeepTheExpiryOfTheOriginal() {
        Message message = decode(stored(Map.of("mqttExpirySeconds", "60")));
        Map<String, String> copy = MessageCodec.encode(message, MessageClientIDSetter.createUniqID())
                .properties();
        assertThat(copy)
                .containsEntry("mqttExpireAt", Long.toString(STORED_AT + 60_000))
                .doesNotContainKey("mqttExpirySeconds");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "mqttExpirySeconds  | 0",
                "mqttExpirySeconds  | 4294967296",
                "mqttExpirySeconds  | soon",
                "mqttExpireAt       | -1",
                "mqttPayloadFormat  | text",
                "mqttResponseTopic  | a/#",
                "mqttCorrelation    | !",
                "mqttUserProperties | {}",
                "mqttUserProperties | [[",
                "mqttUserProperties | [[\"name\"]]",
                "mqttUserProperties | [[\"name\",[]]]",
                "mqttUserProperties | [[\"name\",\"\\u0000\"]]",
                "mqttUserProperties | [[\"name\",\"\\ud800\"]]"
            })
    void leavesOutAnInvalidValueAndReportsIt(String name, String value) {
        MessageExt stored = stored(Map.of(name, value));
        stored.putUserProperty("mqttContentType", "text/plain");
        PublishProperties read = decode(stored).properties();
        assertThat(read).isEqualTo(new PublishProperties(false, 0, "text/plain", null, null, read.userProperties()));
        assertThat(read.userProperties()).isEmpty();
        assertThat(MessageCodec.invalidProperties(stored))
                .singleElement()
                .satisfies(fault -> assertThat(fault).startsWith(name + ": ").contains("(expected: "));
    }

    @Test
    void keepsTheValidUserProperties() {
        assertThat(read(Map.of("mqttUserProperties", "[[\"a\",\"1\"],\"b\",[\"c\",\"\"]]"))
                        .userProperties())
                .containsExactly(new UserProperty("a", "1"), new UserProperty("c", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"99", "-1", "x"})
    void deliversTheWholeBodyIfTheLengthOfThePropertiesIsInvalid(String length) {
        assertThat(decode(stored(Map.of("mqttPropertiesInBody", length)))
                        .payload()
                        .utf8())
                .isEqualTo("body");
    }

    @Test
    void givesTheReceiverOfARequestATopicForTheAnswer() {
        PublishProperties read = decode(request()).properties();
        TopicName topic = Objects.requireNonNull(read.responseTopic());
        assertThat(topic.value()).isEqualTo("$reply/broker-a/10.0.0.1%407%23x%2F%2B/3f2a-1");
        assertThat(topic.isReply()).isTrue();
        assertThat(Objects.requireNonNull(read.correlationData()).utf8()).isEqualTo("3f2a-1");
        assertThat(read.expiresAtMillis()).isEqualTo(STORED_AT + 3_000);
        assertThat(ReplyAddress.of(topic)).isEqualTo(new ReplyAddress("broker-a", "10.0.0.1@7#x/+", "3f2a-1"));
    }

    @Test
    void aRequestCanNameItsOwnTopicForTheAnswer() {
        MessageExt request = request();
        request.putUserProperty("mqttResponseTopic", "answers/7");
        request.putUserProperty("mqttExpirySeconds", "60");
        assertThat(decode(request).properties().responseTopic()).isEqualTo(new TopicName("answers/7"));
        assertThat(decode(request).properties().expiresAtMillis()).isEqualTo(STORED_AT + 60_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$reply/",
                "$reply/b/p",
                "$reply/b/p/r/more",
                "$reply/b//r",
                "$reply/b/p/",
                "$reply/b/p/%",
                "$reply/b/p%01DELAY%02/r",
                "reply/b/p/r"
            })
    void refusesTopicsThatNameNoProducer(String topic) {
        assertThat(ReplyAddress.of(new TopicName(topic))).isNull();
    }

    private static MessageExt request() {
        MessageExt request = stored(Map.of());
        request.setBrokerName("broker-a");
        MessageAccessor.putProperty(request, "CORRELATION_ID", "3f2a-1");
        MessageAccessor.putProperty(request, "REPLY_TO_CLIENT", "10.0.0.1@7#x/+");
        MessageAccessor.putProperty(request, "TTL", "3000");
        return request;
    }

    private static PublishProperties read(Map<String, String> properties) {
        return decode(stored(properties)).properties();
    }

    private static Message decode(MessageExt stored) {
        return Objects.requireNonNull(MessageCodec.decode(stored));
    }

    private static MessageExt stored(Map<String, String> properties) {
        MessageExt stored = new MessageExt();
        stored.setTopic("demo");
        stored.setStoreTimestamp(STORED_AT);
        stored.setBody("body".getBytes(StandardCharsets.UTF_8));
        properties.forEach((name, value) -> MessageAccessor.putProperty(stored, name, value));
        return stored;
    }
}
