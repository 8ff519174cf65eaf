// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MessagesTest {

    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), new FakeDirectory(), folder);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private JsonObject send(String method, String path, String body, int status, String schema) throws Exception {
        HttpResponse<String> response = gateway.send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    @Test
    void publishesJson() throws Exception {
        JsonObject published = send(
                "POST",
                "/publish",
                "{\"topic\":\"a/1\",\"payload\":\"aGk=\",\"encoding\":\"base64\",\"qos\":2,"
                        + "\"userProperties\":[{\"name\":\"k\",\"value\":\"v\"}]}",
                200,
                "Published");

        assertThat(published.get("id").getAsString()).startsWith("a.");
        Message stored = gateway.messages.appended().get(0);
        assertThat(stored.payload().utf8()).isEqualTo("hi");
        assertThat(stored.qos().level()).isEqualTo(2);
        assertThat(stored.properties().userProperties()).hasSize(1);
    }

    @Test
    void refusesControlCharactersInProperties() throws Exception {
        JsonObject problem =
                send("POST", "/publish", "{\"topic\":\"a\",\"contentType\":\"x\\u0001TAGS\\u0002y\"}", 400, "Problem");

        assertThat(problem.get("detail").getAsString()).startsWith("contentType: control character U+0001");
        assertThat(gateway.messages.appended()).isEmpty();
    }

    @Test
    void publishesTheBodyAndToOneClient() throws Exception {
        send("POST", "/publish?topic=a/1&qos=0", "{no json", 200, "Published");
        send("POST", "/publish", "{\"client\":\"car/1\",\"payload\":\"x\"}", 200, "Published");

        List<Message> stored = gateway.messages.appended();
        assertThat(stored.get(0).payload().utf8()).isEqualTo("{no json");
        assertThat(stored.get(1).topic().value()).isEqualTo("direct/p2p/car/1");
    }

    private String refusal(String method, String path, String body) throws Exception {
        JsonObject problem = send(method, path, body, 400, "Problem");
        assertThat(problem.get("code").getAsString()).isEqualTo("invalid_request");
        assertThat(gateway.messages.appended()).isEmpty();
        return problem.get("detail").getAsString();
    }

    @Test
    void namesAClientIdThatNoTopicCanContain() throws Exception {
        String reason = " (expected: an id without + and #, which the topic for one client cannot contain)";
        assertThat(refusal("POST", "/publish", "{\"client\":\"a+b\",\"payload\":\"x\"}"))
                .isEqualTo("client: a+b" + reason);
        assertThat(refusal("POST", "/publish", "{\"client\":\"" + "#".repeat(100) + "\"}"))
                .isEqualTo("client: " + "#".repeat(60) + "..." + reason);
        assertThat(refusal("POST", "/publish", "{\"client\":\"" + "a".repeat(65_530) + "\"}"))
                .startsWith("client: aaa")
                .endsWith("65541 UTF-8 bytes (expected: at most 65535)");

        JsonObject bulk = send("POST", "/publish/bulk", """
                {"messages": [{"client": "a#"}, {"client": "a", "payload": "x"}]}""", 207, "BulkResult");

        assertThat(bulk.get("failed").getAsInt()).isEqualTo(1);
        assertThat(bulk.getAsJsonArray("items").get(0).toString()).contains("invalid_request", "client: a#" + reason);
    }

    @Test
    void tellsWhetherTopicOrClientAreMissingOrOneIsTooMuch() throws Exception {
        assertThat(refusal("POST", "/publish", "{\"payload\":\"x\"}"))
                .isEqualTo("topic and client: both missing (expected: one of them)");
        assertThat(refusal("POST", "/publish", "{\"topic\":\"a\",\"client\":\"b\"}"))
                .isEqualTo("topic and client: both given (expected: one of them)");
    }

    @Test
    void namesAPayloadThatIsNoBase64() throws Exception {
        assertThat(refusal("POST", "/publish", "{\"topic\":\"a\",\"payload\":\"_-8=\",\"encoding\":\"base64\"}"))
                .isEqualTo("payload: _-8= (expected: Base64 of letters, digits, + and /, with = only at the end)");
    }

    @Test
    void copiesARetainedMessageToAnotherTopic() throws Exception {
        send("PUT", "/retained/message?topic=a/1", "{\"topic\":\"a/2\",\"payload\":\"x\"}", 200, "Message");

        JsonObject copy = send("GET", "/retained/message?topic=a/1", "", 200, "Message");
        assertThat(copy.get("topic").getAsString()).isEqualTo("a/1");
        send("GET", "/retained/message?topic=a/2", "", 404, "Problem");
    }

    @Test
    void acceptsTheSameValueTwice() throws Exception {
        assertThat(sendWithKey("/publish?topic=a&topic=a", "x", "order-7").statusCode())
                .isEqualTo(200);
        assertThat(gateway.messages.appended()).hasSize(1);
    }

    @Test
    void refusesRepeatedValues() throws Exception {
        assertThat(refusal("POST", "/publish?topic=a&topic=b", "x")).isEqualTo("topic: 2 values (expected: one)");
        assertThat(refusal("POST", "/publish?topic=a&qos=0&qos=1&qos=1", "x"))
                .isEqualTo("qos: 3 values (expected: one)");

        HttpResponse<String> refused = sendWithKey("/publish?topic=a", "x", "order-8");

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("Idempotency-Key: 2 headers (expected: one)");
        assertThat(gateway.messages.appended()).isEmpty();
    }

    @Test
    void storesAMessageOncePerIdempotencyKey() throws Exception {
        String first = publishWithKey("a", "x");
        String second = publishWithKey("a", "x");

        assertThat(second).isEqualTo(first);
        assertThat(gateway.messages.appended()).hasSize(1);
    }

    @Test
    void theSameKeyForAnotherTopicIsAnotherMessage() throws Exception {
        assertThat(publishWithKey("a", "x")).isNotEqualTo(publishWithKey("a/b", "x"));

        assertThat(gateway.messages.appended()).hasSize(2);
    }

    @Test
    void refusesAKeyThatWasUsedForAnotherMessage() throws Exception {
        publishWithKey("a", "x");

        HttpResponse<String> refused = sendWithKey("/publish?topic=a", "y");

        assertThat(refused.statusCode()).isEqualTo(422);
        JsonObject problem = JsonParser.parseString(refused.body()).getAsJsonObject();
        Schema.check("Problem", problem);
        assertThat(problem.get("code").getAsString()).isEqualTo("key_reused");
        assertThat(problem.get("detail").getAsString())
                .startsWith("Idempotency-Key: order-7 was used for another message");
        assertThat(gateway.messages.appended()).hasSize(1);
    }

    @Test
    void repeatedBulksReportTheMessagesThatDiffer() throws Exception {
        String first = "{\"messages\":[{\"topic\":\"a\",\"payload\":\"1\"},{\"topic\":\"a\",\"payload\":\"2\"}]}";
        String stored = sendWithKey("/publish/bulk", first).body();
        assertThat(sendWithKey("/publish/bulk", first).body()).isEqualTo(stored);

        HttpResponse<String> other = sendWithKey("/publish/bulk", first.replace("\"2\"", "\"3\""));

        assertThat(other.statusCode()).isEqualTo(207);
        JsonObject result = JsonParser.parseString(other.body()).getAsJsonObject();
        Schema.check("BulkResult", result);
        assertThat(result.getAsJsonArray("items").get(0))
                .isEqualTo(JsonParser.parseString(stored)
                        .getAsJsonObject()
                        .getAsJsonArray("items")
                        .get(0));
        assertThat(result.getAsJsonArray("items").get(1).toString()).contains("\"code\":\"key_reused\"");
        assertThat(gateway.messages.appended()).hasSize(2);
    }

    private String publishWithKey(String topic, String payload) throws Exception {
        return sendWithKey("/publish?topic=" + topic, payload).body();
    }

    private HttpResponse<String> sendWithKey(String path, String body, String... otherKeys) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.address().getPort() + "/api/v1" + path))
                .header("Authorization", "Bearer " + TestGateway.ADMIN)
                .header("Idempotency-Key", "order-7")
                .POST(BodyPublishers.ofString(body));
        for (String key : otherKeys) {
            request.header("Idempotency-Key", key);
        }
        return HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
    }

    @Test
    void refusesParametersThatAJsonBodyReplaces() throws Exception {
        JsonObject problem = send("POST", "/publish?retain=true", "{\"topic\":\"a\"}", 400, "Problem");

        assertThat(problem.get("detail").getAsString()).startsWith("retain: true (expected: the parameter topic too");
        assertThat(gateway.messages.appended()).isEmpty();
    }

    @Test
    void bulkReportsEachMessage() throws Exception {
        JsonObject result = send("POST", "/publish/bulk", """
                {"messages": [{"topic": "a", "payload": "1"}, {"topic": "a/#"}, {"topic": "a", "retian": true}, null,
                  {"topic": "a", "payload": "2"}]}""", 207, "BulkResult");

        assertThat(result.get("failed").getAsInt()).isEqualTo(3);
        assertThat(result.toString())
                .contains(
                        "topic: a/#: topic name: wildcard in a topic name",
                        "property: retian",
                        "value: null, or nothing after a comma (expected: a JSON object)");
        assertThat(gateway.messages.appended())
                .extracting(message -> message.payload().utf8())
                .containsExactly("1", "2");
    }

    @Test
    void accessRulesApplyToAllButAdmins() throws Exception {
        String token = JsonParser.parseString(gateway.send("PUT", "/tokens/app", "{\"role\":\"publisher\"}")
                        .body())
                .getAsJsonObject()
                .get("token")
                .getAsString();

        assertThat(gateway.send("POST", "/publish?topic=app/1", "x", token).statusCode())
                .isEqualTo(200);
        HttpResponse<String> denied = gateway.send("POST", "/publish?topic=other", "x", token);
        assertThat(denied.statusCode()).isEqualTo(403);
        assertThat(denied.body()).contains("topic: other", "user=app");
        send("POST", "/publish?topic=other", "x", 200, "Published");
    }

    @Test
    void deletesAndRestoresARetainedMessage() throws Exception {
        send("POST", "/publish?topic=a/1&retain=true", "on", 200, "Published");
        send("POST", "/publish?topic=a/2&retain=true", "on", 200, "Published");
        assertThat(send("GET", "/retained?limit=1", "", 200, "RetainedPage")
                        .get("next")
                        .getAsString())
                .isEqualTo("a/1");

        JsonObject deleted = send("DELETE", "/retained/message?topic=a/1", "", 200, "Message");
        send("GET", "/retained/message?topic=a/1", "", 404, "Problem");

        send("PUT", "/retained/message?topic=a/1", deleted.toString(), 200, "Message");
        assertThat(send("GET", "/retained/message?topic=a/1", "", 200, "Message")
                        .get("payload")
                        .getAsString())
                .isEqualTo("on");
    }

    @Test
    void anExpiredMessageCannotReplaceARetainedOne() throws Exception {
        send("POST", "/publish?topic=a/1&retain=true", "on", 200, "Published");

        JsonObject problem = send(
                "PUT",
                "/retained/message?topic=a/1",
                "{\"payload\":\"old\",\"expiresAt\":\"2020-01-01T00:00:00Z\"}",
                400,
                "Problem");

        assertThat(problem.get("detail").getAsString())
                .isEqualTo("expiresAt: 2020-01-01T00:00:00Z (expected: a time in the future)");
        assertThat(send("GET", "/retained/message?topic=a/1", "", 200, "Message")
                        .get("payload")
                        .getAsString())
                .isEqualTo("on");
    }

    @Test
    void findsARetainedMessageThatADeviceDeleted() throws Exception {
        JsonObject deleted = send("GET", "/retained/deleted?topic=a/1", "", 200, "Message");
        assertThat(deleted.get("payload").getAsString()).isEqualTo("secret");
        assertThat(send("GET", "/retained/deleted?topic=a/2", "", 404, "Problem")
                        .get("detail")
                        .getAsString())
                .isEqualTo("topic: a/2 (expected: one with a retained message among the latest 50000 messages of its"
                        + " queue in RocketMQ)");

        send("PUT", "/retained/message?topic=a/1", "", 200, "Message");
        send("GET", "/retained/message?topic=a/1", "", 200, "Message");
        send("PUT", "/retained/message?topic=a/2", "", 404, "Problem");
    }

    @Test
    void onlyOperatorsSeePayloads() throws Exception {
        String viewer = JsonParser.parseString(gateway.send("PUT", "/tokens/v", "{\"role\":\"viewer\"}")
                        .body())
                .getAsJsonObject()
                .get("token")
                .getAsString();

        assertThat(gateway.send("GET", "/messages/a.1", "", viewer).body()).doesNotContain("secret");
        assertThat(send("GET", "/messages/a.1", "", 200, "StoredMessage").toString())
                .contains("secret");
        send("GET", "/messages/a.2", "", 404, "Problem");
    }

    @Test
    void namesTheSubscribersOfATopic() throws Exception {
        gateway.clients.connect("car", "ann");

        JsonObject page = send("GET", "/subscribers?topic=a/1", "", 200, "SubscriberPage");

        assertThat(page.getAsJsonArray("items")).hasSize(1);
        assertThat(page.get("isComplete").getAsBoolean()).isTrue();
        assertThat(send("GET", "/top/behind", "", 200, "TopPage").toString()).contains("\"value\":3");
    }
}
