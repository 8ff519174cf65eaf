// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageEventsTest {
    private static JsonObject eventOf(Payload payload, @Nullable String contentType) {
        Message message = new Message(new TopicName("a/b"), payload, Qos.AT_LEAST_ONCE, false, new ClientId("c"))
                .with(new PublishProperties(false, 0, contentType, null, null, List.of()));
        byte[] body = new MessageEvents("f")
                .batch(List.of(new ForwardTarget.Item(message, "b", 7, 1_000)))
                .body();
        JsonArray batch =
                JsonParser.parseString(new String(body, StandardCharsets.UTF_8)).getAsJsonArray();
        assertThat(batch).hasSize(1);
        return batch.get(0).getAsJsonObject();
    }

    @Test
    void leavesOutThePropertyForAmqpConsumers() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)
                .with(PublishProperties.NONE.withUserProperties(List.of(
                        new PublishProperties.UserProperty("unit", "K"),
                        new PublishProperties.UserProperty("mqttAmqpProperties", "AAA="))));

        assertThat(new MessageEvents("f")
                        .batch(List.of(new ForwardTarget.Item(message, "b", 7, 1_000)))
                        .body())
                .asString(StandardCharsets.UTF_8)
                .contains("unit")
                .doesNotContain("mqttAmqpProperties");
    }

    @Test
    void namesTheUserOfThePublisher() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, new ClientId("c"))
                .withUser("anna");

        assertThat(new MessageEvents("f")
                        .binary(new ForwardTarget.Item(message, "b", 7, 1_000))
                        .headers())
                .containsEntry("ce-mqttusername", "anna");
    }

    @Test
    void writesJsonAsData() {
        assertThat(eventOf(Payload.ofUtf8("{\"t\": 21.5}"), null)).isEqualTo(JsonParser.parseString("""
                {"specversion":"1.0","id":"b-7","source":"/forwards/f","type":"org.apache.rocketmq.mqtt.message.v1",
                "subject":"a/b","time":"1970-01-01T00:00:01Z","mqttclient":"c","mqttqos":1,"mqttretain":false,
                "datacontenttype":"application/json","data":{"t":21.5}}"""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "on", "null", "{t:1}", "1}, {\"id\":\"forged\"", "1 2", "\"a\nb\"", "\uFEFF{}", "01"})
    void invalidJsonNeverBecomesPartOfTheEvent(String text) {
        Payload payload = Payload.ofUtf8(text);
        JsonObject event = eventOf(payload, "application/json");

        assertThat(event.has("data")).isFalse();
        assertThat(Base64.getDecoder().decode(event.get("data_base64").getAsString()))
                .isEqualTo(payload.bytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "on", "21.5", "true", "{t:1}", "{}, {\"id\":\"forged\"}"})
    void otherTextWithoutATypeStaysText(String text) {
        JsonObject event = eventOf(Payload.ofUtf8(text), null);

        assertThat(event.get("datacontenttype").getAsString()).isEqualTo("text/plain; charset=utf-8");
        assertThat(event.get("data")).isEqualTo(new JsonPrimitive(text));
    }

    @Test
    void deepJsonIsText() {
        String deep = "[".repeat(10_000) + "]".repeat(10_000);

        assertThat(eventOf(Payload.ofUtf8(deep), null).get("data").getAsString())
                .isEqualTo(deep);
    }

    @Test
    void bytesAreBase64() {
        JsonObject unknown = eventOf(Payload.of(new byte[] {-1, 0}), "no type");
        JsonObject declared = eventOf(Payload.ofUtf8("1"), "application/cbor");

        assertThat(unknown.get("data_base64").getAsString()).isEqualTo("/wA=");
        assertThat(unknown.get("datacontenttype").getAsString()).isEqualTo("application/octet-stream");
        assertThat(declared.get("data_base64").getAsString()).isEqualTo("MQ==");
        assertThat(declared.get("datacontenttype").getAsString()).isEqualTo("application/cbor");
    }
}
