// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.broker.filter.MessageEvaluationContext;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.filter.SqlFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CopiedPropertiesTest {

    private static final String LONG_TOPIC = "demo/" + "x".repeat(5_000);
    private static final Message STATE = message("demo/state", "21.5", false);

    @Test
    void theMarkStaysTrueWhenAGatewayChangesTheKey() throws Exception {
        MessageCodec.Encoded once = MessageCodec.encode(STATE, MessageClientIDSetter.createUniqID());
        once.assignKey("key");
        for (MessageCodec.Encoded encoded :
                List.of(MessageCodec.encode(STATE, MessageClientIDSetter.createUniqID()), once)) {
            MessageExt stored = stored(encoded);
            assertThat(stored.getProperty("mqttGateway")).isEqualTo("1"); // all that earlier releases look at
            assertThat(isFromGateway(stored)).isTrue();
            assertThat(MessageCodec.isCopy(stored)).isFalse();
            assertThat(asRead(stored).publisher()).isEqualTo(STATE.publisher());
        }
    }

    @Test
    void onlyTheOriginalHasItsSerial() {
        Message original = STATE.withSerial(new Serial("7-0", 3));

        assertThat(asRead(stored(MessageCodec.encode(original, "key"))).serial())
                .isEqualTo(original.serial());
        assertThat(MessageCodec.decode(copy(original, "demo", Map.of())))
                .extracting(Message::serial)
                .isNull();
        assertThat(asRead(copy(original, "demo", Map.of())).serial()).isNull();
    }

    @Test
    void believesTheMarkOfEarlierReleases() throws Exception {
        MessageExt stored = stored(MessageCodec.encode(STATE, MessageClientIDSetter.createUniqID()));
        stored.getProperties().keySet().removeAll(List.of("mqttKey", "mqttDigest"));
        assertThat(isFromGateway(stored)).isTrue();
        assertThat(MessageCodec.isCopy(stored)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNIQ_KEY", "MAX_OFFSET", "CONSUME_START_TIME"})
    void knowsACopyByItsKeyOrByWhatConsumersAdd(String property) throws Exception {
        MessageExt stored = stored(MessageCodec.encode(STATE, MessageClientIDSetter.createUniqID()));
        MessageAccessor.putProperty(stored, property, "7");
        assertThat(isFromGateway(stored)).isFalse();
        assertThat(MessageCodec.isCopy(stored)).isTrue();
    }

    @Test
    void aCopyKeepsTheTopicOnlyInItsParent() {
        assertThat(asRead(copy(STATE, "demo", Map.of())).topic()).isEqualTo(STATE.topic());
        assertThat(asRead(copy(STATE, "archive", Map.of())).topic().value()).isEqualTo("archive");
        assertThat(asRead(copy(STATE, "delayed", Map.of("originMqttTopic", "demo/answer")))
                        .topic()
                        .value())
                .isEqualTo("demo/answer");
    }

    @Test
    void aCopyHasNeitherThePublisherNorTheQueuesOfTheOriginal() {
        MessageExt copy = copy(STATE, "demo", Map.of());
        assertThat(asRead(copy).publisher()).isNull(); // with No Local, the device would not get its answer
        assertThat(MessageCodec.queueNames(copy)).isEmpty();
    }

    @Test
    void aCopyIsRetainedOnlyIfTheServiceSaysSo() {
        assertThat(asRead(copy(message("demo/state", "on", true), "demo", Map.of()))
                        .retain())
                .isFalse();
        assertThat(asRead(copy(STATE, "demo", Map.of("retain", "true"))).retain())
                .isTrue();
    }

    @Test
    void aNewBodyIsJustThePayload() {
        Message withPropertiesInBody = STATE.with(new PublishProperties(false, 0, "\n", null, null, List.of()));
        for (Message original :
                List.of(message("demo/a", "", false), message(LONG_TOPIC, "x", false), withPropertiesInBody)) {
            MessageExt copy = copy(original, "demo", Map.of("originMqttTopic", "demo/answer"));
            String answer = "a".repeat(6_000);
            copy.setBody(answer.getBytes(StandardCharsets.UTF_8));
            assertThat(asRead(copy).payload().utf8()).isEqualTo(answer);
            assertThat(asRead(copy).topic().value()).isEqualTo("demo/answer");
        }
    }

    @Test
    void aCopiedBodyIsReadAsThatOfTheOriginal() {
        assertThat(asRead(copy(message("demo/a", "", false), "demo", Map.of()))
                        .payload()
                        .isEmpty())
                .isTrue();
        Message original =
                message(LONG_TOPIC, "x", false).with(new PublishProperties(false, 0, "\n", null, null, List.of()));
        assertThat(asRead(copy(original, "demo", Map.of())).topic()).isEqualTo(original.topic());
        assertThat(asRead(copy(original, "archive", Map.of())).topic().value()).isEqualTo("archive");
        Message forwarded = asRead(copy(original, "demo", Map.of("originMqttTopic", "demo/b")));
        assertThat(forwarded.topic().value()).isEqualTo("demo/b");
        assertThat(forwarded.payload().utf8()).isEqualTo("x");
        assertThat(forwarded.properties()).isEqualTo(original.properties());
    }

    @Test
    void theExpiryOfTheServiceReplacesTheCopiedOne() {
        Message expiring = STATE.with(PublishProperties.NONE.expiringAt(5));
        assertThat(asRead(copy(expiring, "demo", Map.of())).properties().expiresAtMillis())
                .isEqualTo(5);
        assertThat(asRead(copy(expiring, "demo", Map.of("mqttExpirySeconds", "60")))
                        .properties()
                        .expiresAtMillis())
                .isEqualTo(60_000);
    }

    @Test
    void aMessageWithoutTheMarkIsOneOfAService() throws Exception {
        MessageExt stored = new MessageExt();
        stored.putUserProperty("originMqttTopic", "demo/a");
        assertThat(isFromGateway(stored)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"clientId", "mqttUsername", "mqttGateway", "mqttKey", "mqttRevision", "mqttOwnExpireAt"})
    void aServicesOwnPropertyChangesNothing(String name) throws Exception {
        MessageCodec.Encoded plain = new MessageCodec.Encoded(Map.of("UNIQ_KEY", "A"), Payload.ofUtf8("stop"));
        MessageExt stored = stored(plain);
        stored.putUserProperty(name, "7");

        assertThat(isFromGateway(stored)).isFalse();
        assertThat(MessageCodec.isCopy(stored)).isFalse();
        assertThat(asRead(stored)).usingRecursiveComparison().isEqualTo(asRead(stored(plain)));
    }

    @Test
    void theContentTypeOfTheServiceReplacesAnEscapedOne() {
        MessageExt copy = stored(MessageCodec.encodeForServices(
                STATE.with(new PublishProperties(false, 0, "", null, Payload.EMPTY, List.of())), "key"));
        MessageAccessor.putProperty(copy, "UNIQ_KEY", "of-the-service");
        copy.putUserProperty("mqttContentType", "text/plain");

        assertThat(asRead(copy).properties())
                .usingRecursiveComparison()
                .isEqualTo(new PublishProperties(false, 0, "text/plain", null, Payload.EMPTY, List.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo", "archive"})
    void aReferenceGivesItsReaderTheMessageThatItsWriterSaw(String topic) {
        MessageExt written = copy(STATE, topic, Map.of());
        Message expected = asRead(written);
        Reference sent =
                new Reference("internal.key", List.of(Reference.Target.ofService(written, 1)), Map.of("%LMQ%a", 1L));
        Reference reference = Objects.requireNonNull(Reference.decode(stored(sent.encode())));

        MessageExt read = Objects.requireNonNull(reference.resolve(0, copy(STATE, topic, Map.of())));

        assertThat(MessageCodec.isCopy(read)).isFalse();
        assertThat(MessageCodec.decode(read)).usingRecursiveComparison().isEqualTo(expected);
        MessageExt another = copy(STATE, topic, Map.of());
        MessageAccessor.putProperty(another, "UNIQ_KEY", "of-another-message");
        assertThat(reference.resolve(0, another)).isNull();
    }

    /** The broker's filter must decide in the same way. */
    private static boolean isFromGateway(MessageExt stored) throws Exception {
        Object selected = new SqlFilter()
                .compile(GatewayStamp.SQL_IS_ABSENT)
                .evaluate(new MessageEvaluationContext(stored.getProperties()));
        assertThat(selected).isEqualTo(!MessageCodec.isFromGateway(stored));
        return MessageCodec.isFromGateway(stored);
    }

    private static Message message(String topic, String payload, boolean retain) {
        return new Message(
                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, retain, new ClientId("device"));
    }

    private static MessageExt stored(MessageCodec.Encoded encoded) {
        MessageExt stored = new MessageExt();
        stored.setTopic("demo");
        stored.setBody(encoded.body().bytes());
        MessageAccessor.setProperties(stored, new HashMap<>(encoded.properties()));
        MessageAccessor.putProperty(stored, "INNER_MULTI_DISPATCH", "%LMQ%demo%state%");
        return stored;
    }

    private static MessageExt copy(Message original, String topic, Map<String, String> changes) {
        MessageExt copy = stored(MessageCodec.encode(original, MessageClientIDSetter.createUniqID()));
        copy.setTopic(topic);
        MessageAccessor.putProperty(copy, "UNIQ_KEY", "of-the-service");
        changes.forEach(copy::putUserProperty);
        return copy;
    }

    private static Message asRead(MessageExt stored) {
        CopiedProperties.remove(stored, topic -> topic.firstLevel().equals(stored.getTopic()));
        return Objects.requireNonNull(MessageCodec.decode(stored));
    }
}
