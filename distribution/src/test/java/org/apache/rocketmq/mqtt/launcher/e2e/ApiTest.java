// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The REST API of a gateway, with real clients and a real broker. */
@Tag(RocketMqUnderTest.ANY)
final class ApiTest extends ApiFixture {

    @Test
    void showsHowFarAnAbsentClientIsBehindAndWhy() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String id = "client-" + topic;
        Mqtt3BlockingClient client = subscriber(id, topic);
        assertThat(get("/clients/" + id).getAsJsonObject("client").get("state").getAsString())
                .isEqualTo("connected");
        client.disconnect();

        List<String> messages = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            messages.add(publish(topic, "m" + i));
        }

        JsonObject details = get("/clients/" + id);
        assertThat(details.get("behind").getAsLong()).as("%s", details).isEqualTo(5);
        assertThat(get("/messages/" + messages.get(3))
                        .getAsJsonObject("message")
                        .get("payload")
                        .getAsString())
                .isEqualTo("m3");
        JsonObject waiting = get("/messages/" + messages.get(3) + "/deliveries?client=" + id);
        assertThat(waiting.get("verdict").getAsString()).isEqualTo("waiting");
        assertThat(waiting.get("ahead").getAsLong()).isEqualTo(3);
        assertThat(verdict(messages.get(3), "nobody")).isEqualTo("was_away");

        assertThat(receive(client, "m4")).containsExactly("m0", "m1", "m2", "m3", "m4");
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(verdict(messages.get(3), id)).isEqualTo("delivered"));
        client.disconnect();
    }

    @Test
    void knowsThatACleanSessionGotAMessage() throws Exception {
        String name = GatewayUnderTest.fresh();
        Mqtt3BlockingClient client = gateway.hive(name);
        client.connect();
        client.subscribeWith().topicFilter(name).qos(MqttQos.AT_MOST_ONCE).send();
        String message = publish(name, "m");
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> verdict(message, name), "delivered"::equals);
        client.disconnect();
    }

    @Test
    void knowsWhatAClientMissedWhileItWasAway() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String id = "client-" + topic;
        Mqtt3BlockingClient client = subscriber(id, topic);
        client.disconnect();
        awaitAway(id);
        String unkept = publishJson("{\"topic\":\"%s\",\"payload\":\"unkept\",\"qos\":0}".formatted(topic));
        String expired = publishJson("{\"topic\":\"%s\",\"payload\":\"expired\",\"expirySeconds\":1}".formatted(topic));
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(verdict(expired, id)).isEqualTo("expired"));
        String kept = publish(topic, "kept");

        assertThat(receive(client, "kept")).containsExactly("kept");
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(verdict(kept, id)).isEqualTo("delivered"));
        client.disconnect();

        awaitAway(id);
        assertThat(verdict(unkept, id)).isEqualTo("was_away");
        assertThat(verdict(expired, id)).isEqualTo("expired");
    }

    private void awaitAway(String id) {
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(get("/clients/" + id)
                                .getAsJsonObject("client")
                                .get("state")
                                .getAsString())
                        .isEqualTo("away"));
    }

    private String publishJson(String message) throws Exception {
        JsonObject published = send("POST", "/publish", message);
        assertThat(published.has("id")).as("%s", published).isTrue();
        return published.get("id").getAsString();
    }

    @Test
    void deliversADeadLetterAgain() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String id = "client-" + topic;
        Mqtt3BlockingClient client = subscriber(id, topic);
        List<Mqtt3Publish> received = new CopyOnWriteArrayList<>();
        AtomicBoolean acknowledges = new AtomicBoolean();
        Consumer<Mqtt3Publish> reader = each -> {
            received.add(each);
            if (acknowledges.get()) {
                each.acknowledge();
            }
        };
        client.toAsync().publishes(MqttGlobalPublishFilter.ALL, reader, true);
        String message = publish(topic, "unread");
        String path = "/clients/" + id + "/deadletters";
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> {
            client.publishWith().topic(topic + "/alive").send(); // a dead link makes no dead letter
            return !get(path).getAsJsonArray("items").isEmpty();
        });
        JsonObject letter = get(path).getAsJsonArray("items").get(0).getAsJsonObject();
        assertThat(letter.getAsJsonObject("message").get("topic").getAsString()).isEqualTo(topic);

        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(verdict(message, id)).isEqualTo("dead_letter"));
        received.get(0).acknowledge(); // too late, but the client acknowledges in order
        acknowledges.set(true);

        JsonObject done = send("POST", path + "/" + letter.get("id").getAsString() + "/redeliver", "");

        assertThat(done.get("messages").getAsInt()).as("%s", done).isEqualTo(1);
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> received.size() == 2);
        assertThat(received).allSatisfy(each -> {
            assertThat(each.getTopic()).hasToString(topic);
            assertThat(each.getPayloadAsBytes())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("unread");
        });
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(verdict(message, id)).isEqualTo("delivered"));
        client.disconnect();
    }

    @Test
    void tracesAMessageFromThePublisherToTheSubscriber() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String trace = "/traces/" + topic;
        JsonObject started = send("PUT", trace, "{\"filter\":\"" + topic + "\"}");
        assertThat(started.has("trace")).as("%s", started).isTrue();
        Mqtt3BlockingClient client = subscriber("client-" + topic, topic);
        client.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).send();

        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(steps(trace))
                        .containsExactlyInAnyOrder("subscribed", "received", "stored", "sent", "acknowledged"));
        client.disconnect();

        for (JsonElement each : get(trace).getAsJsonArray("items")) {
            JsonObject step = each.getAsJsonObject();
            assertThat(step.get("client").getAsString()).isEqualTo("client-" + topic);
            if (step.has("messageId")) {
                assertThat(get("/messages/" + step.get("messageId").getAsString())
                                .getAsJsonObject("message")
                                .get("topic")
                                .getAsString())
                        .isEqualTo(topic);
            }
        }
        send("DELETE", trace, "");
        assertThat(get(trace).get("status").getAsInt()).isEqualTo(404);
    }

    private List<String> steps(String trace) throws Exception {
        List<String> kinds = new ArrayList<>();
        get(trace)
                .getAsJsonArray("items")
                .forEach(step -> kinds.add(step.getAsJsonObject().get("kind").getAsString()));
        return kinds;
    }

    @Test
    void ranksTheClientsThatPublishMost() throws Exception {
        Mqtt3BlockingClient client = gateway.hive();
        String topic = GatewayUnderTest.fresh();
        for (int i = 0; i < 60; i++) {
            client.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).send();
        }

        JsonObject first = get("/top/rate").getAsJsonArray("items").get(0).getAsJsonObject();

        assertThat(first.get("client").getAsString())
                .isEqualTo(
                        client.getConfig().getClientIdentifier().orElseThrow().toString());
        assertThat(first.get("value").getAsDouble()).isPositive();
        client.disconnect();
    }

    @Test
    void movesThePositionOfASession() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String id = "client-" + topic;
        Mqtt3BlockingClient client = subscriber(id, topic);
        client.disconnect();
        awaitAway(id);
        String skipped = publish(topic, "skipped");
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .until(() -> get("/clients/" + id).get("behind").getAsLong() == 1);
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> {
            send("PUT", "/clients/" + id + "/position", "{\"to\":\"now\"}");
            return get("/clients/" + id).get("behind").getAsLong() == 0;
        });
        assertThat(verdict(skipped, id)).isEqualTo("skipped");
        publish(topic, "new");
        assertThat(receive(client, "new")).containsExactly("new");
        client.disconnect();

        JsonObject moved =
                send("PUT", "/clients/" + id + "/position", "{\"to\":\"" + Instant.EPOCH.plusSeconds(1) + "\"}");
        assertThat(moved.has("id")).as("%s", moved).isTrue();
        assertThat(get("/clients/" + id).get("behind").getAsLong()).isEqualTo(2);
    }

    @Test
    void findsARetainedMessageThatADeviceDeleted() throws Exception {
        String topic = GatewayUnderTest.fresh() + "/state";
        Mqtt3BlockingClient device = gateway.hive();
        for (String payload : List.of("on", "")) {
            device.publishWith()
                    .topic(topic)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .retain(true)
                    .payload(payload.getBytes(StandardCharsets.UTF_8))
                    .send();
        }
        device.disconnect();

        JsonObject deleted = get("/retained/deleted?topic=" + topic);
        assertThat(deleted.has("payload")).as("%s", deleted).isTrue();
        send("PUT", "/retained/message?topic=" + topic, deleted.toString());

        assertThat(get("/retained/message?topic=" + topic).get("payload").getAsString())
                .isEqualTo("on");
    }

    @Test
    void namesTheLimitThatALargeMessageExceeds() throws Exception {
        String path = "/publish?topic=" + GatewayUnderTest.fresh();
        String payload = "x".repeat(5_000_000);

        JsonObject plain = send("POST", path, payload);
        JsonObject retained = send("POST", path + "&retain=true", payload);

        assertThat(plain.get("code").getAsString()).as("%s", plain).isEqualTo("too_large");
        assertThat(plain.get("detail").getAsString()).contains("5000000 bytes", "maxMessageSize");
        assertThat(retained.get("code").getAsString()).as("%s", retained).isEqualTo("too_large");
        assertThat(retained.get("detail").getAsString()).contains("5000000 bytes", "maxMessageSize");
    }

    @Test
    void disconnectsAndForgetsAClient() throws Exception {
        String id = GatewayUnderTest.fresh();
        Mqtt3BlockingClient client = subscriber(id, id);

        assertThat(send("DELETE", "/clients/" + id + "/connection", "")
                        .get("wasConnected")
                        .getAsBoolean())
                .isTrue();
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> !client.getState().isConnected());
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(
                        () -> assertThat(get("/clients?id=" + id).toString()).contains("\"state\":\"away\""));

        assertThat(send("DELETE", "/clients/" + id, "").get("hadSession").getAsBoolean())
                .isTrue();
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(
                        () -> assertThat(get("/clients/" + id).get("status").getAsInt())
                                .isEqualTo(404));
    }

    @Test
    void aBannedClientCannotConnect() throws Exception {
        String id = GatewayUnderTest.fresh();
        send("PUT", "/bans/client/" + id, "");

        assertThat(catchThrowable(() -> gateway.hive(id).connect())).hasMessageContaining("NOT_AUTHORIZED");

        send("DELETE", "/bans/client/" + id, "");
        gateway.hive(id).connect();
        assertThat(get("/clients/" + id)
                        .getAsJsonObject("client")
                        .get("persistent")
                        .getAsBoolean())
                .isFalse();
    }

    @Test
    void monitoringPagesStayAsTheyAre() throws Exception {
        assertThat(gateway.admin("/healthz")).isEqualTo("ok\n");
        assertThat(gateway.admin("/metrics")).contains("adminToken");
        JsonArray gateways = get("/overview").getAsJsonArray("gateways");
        assertThat(gateways).hasSize(1);
        assertThat(gateways.get(0).getAsJsonObject().getAsJsonObject("counters").keySet())
                .as("the web console shows their rates")
                .contains("mqtt_publish_in_total", "mqtt_deliver_total");
    }

    @Test
    void theTokenOfMonitoringSystemsOnlyReads() throws Exception {
        assertThat(statusWithAdminToken("GET", "/overview")).isEqualTo(200);
        assertThat(statusWithAdminToken("POST", "/publish?topic=a/1")).isEqualTo(403);
    }

    private int statusWithAdminToken(String method, String path) throws Exception {
        return gateway.api(TOKEN).send(method, path, "").statusCode();
    }

    @Test
    void movesAClientToATimeBetweenMessagesThatBrokersReturnOneByOne() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String id = "client-" + topic;
        subscriber(id, topic).disconnect();
        awaitAway(id);
        Instant first = storedAt(publish(topic, "x".repeat(300_000)));
        await().pollDelay(Duration.ZERO).until(() -> Instant.now().isAfter(first.plusMillis(10)));
        storedAt(publish(topic, "y".repeat(300_000)));

        send("PUT", "/clients/" + id + "/position", "{\"to\":\"" + first.plusMillis(2) + "\"}");

        assertThat(get("/clients/" + id).get("behind").getAsLong()).isEqualTo(1);
    }

    private Instant storedAt(String message) {
        JsonObject found = await().atMost(PATIENCE_SECONDS, SECONDS)
                .until(() -> get("/messages/" + message), answer -> answer.has("storedAt"));
        return Instant.parse(found.get("storedAt").getAsString());
    }
}
