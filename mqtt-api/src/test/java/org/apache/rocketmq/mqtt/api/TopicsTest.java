// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.junit.jupiter.api.Test;

/** The tree of topics, and the latest messages of a topic or a client. */
final class TopicsTest extends TwoGateways {

    private static Message message(String topic, String payload) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, null);
    }

    private static List<String> values(JsonObject page, String name) {
        return page.getAsJsonArray("items").asList().stream()
                .map(item -> item.getAsJsonObject().get(name).getAsString())
                .toList();
    }

    private void retain(String topic, String payload) throws Exception {
        assertThat(one.send("POST", "/publish?retain=true&topic=" + topic, payload)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aLevelHasWhatIsPublishedSubscribedAndRetainedAtAllGateways() throws Exception {
        retain("plant/mode", "auto");
        two.topics.add(new TopicName("plant/pump/1"), null);
        two.topics.update();
        one.system.filters = List.of("plant/#", "plant/pump/+");
        two.system.filters = List.of("plant/pump/1", "office");

        assertThat(values(one.get("/topics", "TopicPage"), "topic")).containsExactly("office", "plant");
        JsonObject plant = one.get("/topics?prefix=plant/", "TopicPage");
        assertThat(values(plant, "topic")).containsExactly("plant/#", "plant/mode", "plant/pump");
        assertThat(values(plant, "subscriptions")).containsExactly("1", "0", "2");
        assertThat(values(plant, "hasChildren")).containsExactly("false", "false", "true");
        assertThat(values(plant, "messagesPerSecond").get(2)).isNotEqualTo("0.0");
        assertThat(plant.toString()).contains("\"payload\":\"auto\"", "\"isComplete\":true");
        assertThat(values(one.get("/topics?prefix=plant/m", "TopicPage"), "topic"))
                .containsExactly("plant/mode");
        assertThat(one.get("/topics?prefix=plant/&limit=1", "TopicPage").toString())
                .contains("plant/pump", "\"isComplete\":false");
        assertThat(values(one.get("/topics?prefix=plant/%2B/", "TopicPage"), "topic"))
                .isEmpty();
    }

    @Test
    void aFilterHasTheBusiestTopicsOfAllGateways() throws Exception {
        for (String topic : List.of("fleet/1/gps", "fleet/2/gps", "fleet/2/gps", "fleet/2/door", "office/gps")) {
            two.topics.add(new TopicName(topic), null);
        }
        one.topics.add(new TopicName("fleet/3/gps"), null);
        two.topics.update();

        JsonObject flow = one.get("/topics/flow?filter=fleet/%2B/gps", "Flow");
        assertThat(values(flow, "topic")).containsExactly("fleet/2/gps", "fleet/1/gps", "fleet/3/gps");
        assertThat(flow.get("isComplete").getAsBoolean()).isTrue();
        JsonObject first = one.get("/topics/flow?filter=fleet/%2B/gps&limit=1", "Flow");
        assertThat(values(first, "topic")).containsExactly("fleet/2/gps");
        assertThat(first.get("isComplete").getAsBoolean()).isFalse();
        assertThat(first.get("messagesPerSecond").getAsDouble())
                .isPositive()
                .isEqualTo(flow.get("messagesPerSecond").getAsDouble());
        assertThat(one.send("GET", "/topics/flow?filter=$share/g/a", "").statusCode())
                .isEqualTo(400);
    }

    @Test
    void theMessagesOfATopicNameTheRocketMqTopicThatHasThem() throws Exception {
        one.search.add("MQTT_DEFAULT.1", message("SN0042/state", "on"), 1_000);

        assertThat(values(one.get("/messages?topic=SN0042/state", "MessagePage"), "rocketMqTopic"))
                .containsExactly("MQTT_DEFAULT");
    }

    @Test
    void manyRetainedMessagesOfOneLevelDoNotHideTheNext() throws Exception {
        String large = "x".repeat(40_000);
        for (int i = 0; i < 60; i++) {
            one.retained
                    .put(message("big/" + i, large), new RetainedStore.Origin.Backend(1))
                    .toCompletableFuture()
                    .join();
        }
        one.retained
                .put(message("small", "é".repeat(2_000)), new RetainedStore.Origin.Backend(1))
                .toCompletableFuture()
                .join();

        JsonObject root = one.get("/topics", "TopicPage");

        assertThat(values(root, "topic")).containsExactly("big", "small");
        assertThat(root.toString()).contains("\"isShortened\":true", "\"encoding\":\"plain\"", "\"isComplete\":true");
    }

    @Test
    void theMessagesOfAClientComeFromItsQueuesAndFromTopicsThatNameIt() throws Exception {
        two.clients.connect("pump", "pumps");
        two.topics.add(new TopicName("cmd/pump"), null);
        for (int i = 1; i <= 6; i++) {
            one.search.add("m" + i, message(i % 2 == 0 ? "a/1" : "cmd/pump", "on"), i * 1_000L);
        }
        one.search.add("other", message("cmd/valve", "on"), 7_000);

        JsonObject first = one.get("/clients/pump/messages?limit=4", "MessagePage");
        JsonObject second = one.get(
                "/clients/pump/messages?limit=4&after=" + first.get("next").getAsString(), "MessagePage");

        assertThat(values(first, "id")).containsExactly("m6", "m5", "m4", "m3");
        assertThat(values(second, "id")).containsExactly("m2", "m1");
        assertThat(second.has("next")).isFalse();
        assertThat(values(one.get("/messages?topic=cmd/valve", "MessagePage"), "id"))
                .containsExactly("other");
        assertThat(one.send("GET", "/messages?topic=a&after=soon", "").body())
                .contains("after: soon (expected: a time");
    }

    @Test
    void theMessageOfAServiceIsListedOnce() throws Exception {
        two.topics.add(new TopicName("cmd/pump"), null);
        one.search.add("missed", message("cmd/pump", "on"), 1_000);
        one.search.add("sent", message("cmd/pump", "on"), 2_000);
        one.search.add("dispatch", message("cmd/pump", "on"), 2_010);

        assertThat(values(one.get("/clients/pump/messages", "MessagePage"), "id"))
                .containsExactly("dispatch", "missed");
    }

    @Test
    void theMessagesFromAClientDoNotHideThoseForIt() throws Exception {
        TopicName topic = new TopicName("readings/pump");
        two.topics.add(topic, new ClientId("pump"));
        one.search.add("other", message(topic.value(), "1"), 1);
        one.search.add("own", new Message(topic, Payload.EMPTY, Qos.AT_MOST_ONCE, false, new ClientId("pump")), 2);

        assertThat(values(one.get("/clients/pump/messages?direction=from", "MessagePage"), "id"))
                .containsExactly("own");
        assertThat(values(one.get("/clients/pump/messages", "MessagePage"), "id"))
                .isEmpty();
    }

    @Test
    void theMessagesOfAClientAreIncompleteIfItsTopicsMayHaveLackedRoom() throws Exception {
        assertThat(one.get("/clients/pump/messages", "MessagePage").toString()).contains("\"isComplete\":true");
        for (int i = 0; i <= 10_000; i++) {
            two.topics.add(new TopicName("cmd/" + i), null);
        }

        assertThat(one.get("/clients/pump/messages", "MessagePage").toString()).contains("\"isComplete\":false");
    }

    @Test
    void longFiltersDoNotHideAGateway() throws Exception {
        two.system.filters =
                IntStream.range(0, 1_000).mapToObj(i -> i + "é".repeat(2_000)).toList();

        assertThat(one.get("/topics", "TopicPage").toString()).contains("\"isComplete\":false", "\"unreached\":[]");
    }

    @Test
    void aViewerSeesNoContentAnywhere() throws Exception {
        one.addToken(new Token("v", Role.VIEWER, Token.hashOf("viewer"), null));
        one.search.add("m", message("plant", "secret"), 1);
        one.send("POST", "/publish", """
                {"topic": "plant", "payload": "secret", "retain": true, "correlationData": "secret",
                 "userProperties": [{"name": "key", "value": "secret"}]}""");

        for (String path : List.of("/topics", "/messages?topic=plant", "/retained")) {
            assertThat(one.send("GET", path, "").body()).as(path).contains("secret");
            assertThat(one.send("GET", path, "", "viewer").body())
                    .as(path)
                    .contains("plant")
                    .doesNotContain("secret");
        }
    }
}
