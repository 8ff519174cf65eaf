// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class SubscriptionsTest extends TwoGateways {

    private static JsonObject send(TestGateway gateway, String method, String path, String schema) throws Exception {
        HttpResponse<String> response = gateway.send(method, path, "21.5");
        JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    private String subscribe(String filter) throws Exception {
        return send(one, "POST", "/subscriptions?filter=" + filter, "LiveSubscription")
                .get("id")
                .getAsString();
    }

    @Test
    void receivesNewMessages() throws Exception {
        send(one, "POST", "/publish?topic=plant/0", "Published");
        String id = subscribe("plant/%23");
        send(one, "POST", "/publish?topic=plant/1", "Published");
        send(one, "POST", "/publish?topic=other", "Published");

        JsonObject page = send(one, "GET", "/subscriptions/" + id, "ReceivedPage");

        assertThat(page.getAsJsonArray("items")).hasSize(1);
        assertThat(page.toString()).contains("\"topic\":\"plant/1\"", "\"payload\":\"21.5\"", "\"number\":1");
        assertThat(send(one, "GET", "/subscriptions/" + id + "?after=1", "ReceivedPage")
                        .getAsJsonArray("items"))
                .isEmpty();
    }

    @Test
    void receivesTheMessagesOfABurst() throws Exception {
        String id = subscribe("plant/%23");
        one.messages.appendTogether(Stream.of("plant/1", "other", "plant/2")
                .map(topic -> new Message(new TopicName(topic), Payload.ofUtf8("on"), Qos.AT_LEAST_ONCE, false, null))
                .toList());

        JsonObject page = send(one, "GET", "/subscriptions/" + id, "ReceivedPage");

        assertThat(page.getAsJsonArray("items"))
                .extracting(item -> item.getAsJsonObject().toString())
                .satisfiesExactly(
                        first -> assertThat(first).contains("plant/1"),
                        second -> assertThat(second).contains("plant/2"));
    }

    @Test
    void everyGatewayCanReadAndEndIt() throws Exception {
        String id = subscribe("plant/%23");
        send(one, "POST", "/publish?topic=plant/1", "Published");

        assertThat(send(two, "GET", "/subscriptions/" + id, "ReceivedPage").getAsJsonArray("items"))
                .hasSize(1);
        assertThat(send(two, "DELETE", "/subscriptions/" + id, "EndedSubscription")
                        .get("wasOpen")
                        .getAsBoolean())
                .isTrue();

        assertThat(one.messages.watchedQueues()).isZero();
        send(two, "GET", "/subscriptions/" + id, "Problem");
        assertThat(send(one, "DELETE", "/subscriptions/" + id, "EndedSubscription")
                        .get("wasOpen")
                        .getAsBoolean())
                .isFalse();
    }

    @Test
    void limitsTheSubscriptionsOfAGateway() throws Exception {
        String first = subscribe("a");
        for (int i = 1; i < 10; i++) {
            subscribe("a");
        }

        assertThat(send(one, "POST", "/subscriptions?filter=a", "Problem")
                        .get("status")
                        .getAsInt())
                .isEqualTo(409);
        send(one, "DELETE", "/subscriptions/" + first, "EndedSubscription");
        subscribe("a");
    }

    @Test
    void refusesWhatItCannotDo() throws Exception {
        assertThat(send(one, "POST", "/subscriptions?filter=$share/g/a", "Problem")
                        .get("detail")
                        .getAsString())
                .isEqualTo("filter: $share/g/a (expected: one without a group)");
        assertThat(send(one, "POST", "/subscriptions?filter=a&seconds=3601", "Problem")
                        .get("detail")
                        .getAsString())
                .isEqualTo("seconds: 3601 (expected: 1..3600)");
        assertThat(send(one, "GET", "/subscriptions/unknown", "Problem")
                        .get("status")
                        .getAsInt())
                .isEqualTo(404);
    }
}
