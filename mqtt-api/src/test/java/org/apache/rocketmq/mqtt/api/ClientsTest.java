// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two gateways. Each test asks the first one. */
final class ClientsTest extends TwoGateways {

    @BeforeEach
    void connectClients() {
        one.clients.connect("car-1", "ann");
        two.clients.connect("car-2", "bob");
        two.clients.connect("plant/7 é", "bob");
    }

    private JsonObject get(String path, String schema) throws Exception {
        return checked(one.send("GET", path, ""), schema);
    }

    private static JsonObject checked(HttpResponse<String> response, String schema) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonObject body = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, body);
        return body;
    }

    private static List<String> ids(JsonObject page) {
        return values(page, "id");
    }

    private static List<String> clients(JsonObject page) {
        return values(page, "client");
    }

    private static List<String> values(JsonObject page, String name) {
        List<String> values = new ArrayList<>();
        JsonArray items = page.getAsJsonArray("items");
        for (JsonElement each : items) {
            values.add(each.getAsJsonObject().get(name).getAsString());
        }
        return values;
    }

    @Test
    void listsTheClientsOfAllGateways() throws Exception {
        JsonObject page = get("/clients", "ClientPage");

        assertThat(ids(page)).containsExactly("car-1", "car-2", "plant/7 é");
        JsonObject second = page.getAsJsonArray("items").get(1).getAsJsonObject();
        assertThat(second.get("gateway").getAsString()).isEqualTo("two");
        assertThat(second.getAsJsonObject("connection").get("user").getAsString())
                .isEqualTo("bob");
    }

    @Test
    void pagesContinueWhereTheLastOneEnded() throws Exception {
        JsonObject first = get("/clients?limit=2", "ClientPage");
        assertThat(ids(first)).containsExactly("car-1", "car-2");

        JsonObject last = get("/clients?limit=2&after=" + first.get("next").getAsString(), "ClientPage");
        assertThat(ids(last)).containsExactly("plant/7 é");
        assertThat(last.has("next")).isFalse();
    }

    @Test
    void filters() throws Exception {
        assertThat(ids(get("/clients?prefix=car", "ClientPage"))).containsExactly("car-1", "car-2");
        assertThat(ids(get("/clients?gateway=one", "ClientPage"))).containsExactly("car-1");
        assertThat(ids(get("/clients?state=away", "ClientPage"))).isEmpty();
        assertThat(ids(get("/clients?id=car-2&id=none", "ClientPage"))).containsExactly("car-2");
        assertThat(ids(get("/clients?user=bob", "ClientPage"))).containsExactly("car-2", "plant/7 é");
        assertThat(ids(get("/clients?user=bob&limit=1", "ClientPage"))).containsExactly("car-2");
        assertThat(ids(get("/clients?address=192.0.2.9", "ClientPage"))).isEmpty();
        assertThat(ids(get("/clients?address=192.0.2.1", "ClientPage"))).hasSize(3);
    }

    @Test
    void namesGatewaysThatDoNotAnswer() throws Exception {
        cluster.cut("one", "two");

        JsonObject page = get("/clients", "ClientPage");
        assertThat(ids(page)).hasSize(3);
        assertThat(page.getAsJsonArray("unreached")).hasSize(1);
        assertThat(get("/clients/car-2", "ClientDetails").get("isComplete").getAsBoolean())
                .isFalse();

        JsonObject overview = get("/overview", "Overview");
        assertThat(overview.get("verdict").getAsString()).isEqualTo("error");
        assertThat(get("/gateways/two", "Gateway").get("state").getAsString()).isEqualTo("unreached");
    }

    @Test
    void namesAGatewayThatFailedUntilItReturns() throws Exception {
        cluster.kill("two");

        JsonObject overview = get("/overview", "Overview");
        assertThat(overview.get("verdict").getAsString()).isEqualTo("warning");
        assertThat(overview.getAsJsonArray("problems").toString()).contains("\"failed\"", "crashed", "two");
        assertThat(get("/gateways/two", "Gateway").get("state").getAsString()).isEqualTo("unreached");
        assertThat(one.send("GET", "/clients/car-2/events", "").body()).contains("crashed");
        assertThat(one.send("DELETE", "/tokens/mistyped", "").statusCode()).isEqualTo(404);
        assertThat(one.send("GET", "/traces/mistyped", "").statusCode()).isEqualTo(404);
        assertThat(get("/clients?user=bob", "ClientPage").getAsJsonArray("unreached"))
                .isEmpty();

        two.close();
        two = new TestGateway(cluster.join("two"), directory, folder);
        assertThat(get("/overview", "Overview").get("verdict").getAsString()).isEqualTo("ok");
    }

    @Test
    void doesNotMissAGatewayThatWasStopped() throws Exception {
        two.close();
        cluster.kill("two");

        assertThat(get("/overview", "Overview").get("verdict").getAsString()).isEqualTo("ok");
        assertThat(get("/gateways", "GatewayPage").getAsJsonArray("items")).hasSize(1);
    }

    @Test
    void theGatewayOfAClientChangesItsSessionIfItAnswers() throws Exception {
        checked(one.send("PUT", "/clients/car-2/position", "{\"to\":\"now\"}"), "Changed");
        assertThat(two.clients.changed).containsExactly("car-2");
        assertThat(one.clients.changed).isEmpty();

        cluster.cut("one", "two");
        checked(one.send("DELETE", "/clients/car-2", ""), "Changed");
        assertThat(one.clients.changed).containsExactly("car-2");
    }

    @ParameterizedTest
    @CsvSource({"now, 12", "1970-01-01T00:00:03Z, 10", "1970-01-01T00:00:01Z, 4"})
    void aMoveGoesByTheTimesOfTheOriginalsAmongCarriedCopies(String to, long position) throws Exception {
        CarriedRange copies = new CarriedRange(LmqNames.ofCarriedQueue(new ClientId("parked")), "b", 1, 4, 12);
        directory.store("parked", SessionState.EMPTY.after(copies.changes(6)));
        Message command = new Message(new TopicName("a/1"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        one.storedQueues.store(copies.queue(), command, 2_000);

        checked(one.send("PUT", "/clients/parked/position", "{\"to\":\"" + to + "\"}"), "Changed");

        assertThat(one.clients.moved).containsOnly(Map.entry(copies.queue(), new StartPoint(Map.of("b", position))));
    }

    @Test
    void doesNotRepeatAChangeThatTheOtherGatewayMayHaveMade() throws Exception {
        two.clients.failsToMove = true;

        assertThat(one.send("PUT", "/clients/car-2/position", "{\"to\":\"now\"}")
                        .statusCode())
                .isEqualTo(503);
        assertThat(one.clients.changed).isEmpty();
    }

    @Test
    void allIsWell() throws Exception {
        JsonObject overview = get("/overview", "Overview");

        assertThat(overview.get("verdict").getAsString()).isEqualTo("ok");
        assertThat(get("/gateways", "GatewayPage").getAsJsonArray("items")).hasSize(2);
    }

    @Test
    void anOutageIsAnError() throws Exception {
        two.outage = "no broker accepts messages";

        JsonObject overview = get("/overview", "Overview");

        assertThat(overview.get("verdict").getAsString()).isEqualTo("error");
        assertThat(overview.getAsJsonArray("problems").toString()).contains("no broker accepts messages", "two");
    }

    @Test
    void problemOfTheMetadataIsNotBlamedOnABroker() throws Exception {
        two.problems = List.of("a member differs", "a broker is slow");
        two.metadataProblems = List.of("a member differs");

        assertThat(get("/overview", "Overview").getAsJsonArray("problems").asList())
                .map(problem -> problem.getAsJsonObject().get("kind").getAsString())
                .containsExactly("members", "broker");
    }

    @Test
    void drainsAnotherGateway() throws Exception {
        checked(one.send("PUT", "/gateways/two/draining", ""), "Gateway");

        JsonObject overview = get("/overview", "Overview");
        assertThat(overview.get("verdict").getAsString()).isEqualTo("warning");
        assertThat(overview.getAsJsonArray("problems").toString()).contains("draining", "two");

        checked(one.send("DELETE", "/gateways/two/draining", ""), "Gateway");
        assertThat(get("/gateways/two", "Gateway").get("state").getAsString()).isEqualTo("ready");
    }

    @Test
    void forgetsABrokerThatWasRemoved() throws Exception {
        checked(one.send("DELETE", "/brokers/broker-b", ""), "ForgottenBroker");
        assertThat(one.send("DELETE", "/brokers/broker-c", "").statusCode()).isEqualTo(404);
        HttpResponse<String> refused = one.send("DELETE", "/brokers/broker-a", "");
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("broker: broker-a is listed by the name server");
    }

    @Test
    void opensATopicAtAllGateways() throws Exception {
        checked(one.send("PUT", "/open-topics/meters", ""), "OpenedTopic");
        assertThat(one.send("PUT", "/open-topics/TBW102", "").statusCode()).isEqualTo(400);

        assertThat(one.system.topics.calls).containsExactly("open meters");
        assertThat(two.system.topics.calls).containsExactly("open meters");
    }

    @Test
    void bringsAndClosesATopicOnceAndTellsTheOtherGateways() throws Exception {
        HttpResponse<String> brought = one.send("PUT", "/open-topics/meters", "{\"bring\":true}");
        HttpResponse<String> refused = one.send("PUT", "/open-topics/compacted", "{\"bring\":true}");
        checked(one.send("DELETE", "/open-topics/orders", ""), "OpenedTopic");

        checked(brought, "OpenedTopic");
        assertThat(brought.body()).contains("follow newer messages", "consumers of MQTT_DEFAULT have");
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("a compaction topic");
        assertThat(one.system.topics.calls).containsExactly("bring meters", "close orders");
        assertThat(two.system.topics.calls).containsExactly("reload", "reload");
    }

    @Test
    void findsAClientWithAnyId() throws Exception {
        for (String path : List.of("/clients/plant%2F7%20%C3%A9", "/clients/-?id=plant/7%20%C3%A9")) {
            JsonObject details = get(path, "ClientDetails");
            assertThat(details.getAsJsonObject("client").get("id").getAsString())
                    .isEqualTo("plant/7 é");
            assertThat(details.get("behind").getAsLong()).isEqualTo(3);
        }
    }

    @Test
    void countsTheMessagesThatWaitForAnAbsentClient() throws Exception {
        InMemoryMessageStore names = new InMemoryMessageStore(new InMemoryRoutes());
        TopicFilter filter = new TopicFilter("a/#");
        QueueName queue = names.queueOf(filter);
        directory.store(
                "boat",
                new SessionState(
                        Map.of(filter, Qos.AT_LEAST_ONCE),
                        Map.of(queue, new StartPoint(Map.of("b", 4L))),
                        List.of(),
                        Map.of()));

        JsonObject details = get("/clients/boat", "ClientDetails");

        assertThat(details.get("behind").getAsLong()).isEqualTo(6);
        assertThat(details.get("isComplete").getAsBoolean()).isTrue();
        JsonObject client = details.getAsJsonObject("client");
        assertThat(client.get("state").getAsString()).isEqualTo("away");
        assertThat(client.get("disconnectedAt").getAsString()).isEqualTo("1970-01-01T00:00:01Z");
    }

    @Test
    void ranksClientsByWhatTheyPublish() throws Exception {
        JsonObject byMessages = get("/top/rate?limit=2", "PublisherPage");
        assertThat(clients(byMessages)).containsExactly("plant/7 é", "car-1");

        JsonObject byBytes = get("/top/rate?by=bytes&limit=1", "PublisherPage");
        assertThat(clients(byBytes)).containsExactly("car-1");
        assertThat(byBytes.getAsJsonArray("items")
                        .get(0)
                        .getAsJsonObject()
                        .get("bytesPerSecond")
                        .getAsLong())
                .isEqualTo(200);

        assertThat(one.send("GET", "/top/rate?by=size", "").body()).contains("by: size (expected: messages or bytes)");
    }

    @Test
    void disconnectsAClientOfAnotherGateway() throws Exception {
        JsonObject done = checked(one.send("DELETE", "/clients/car-2/connection?will=false", ""), "Changed");

        assertThat(done.get("wasConnected").getAsBoolean()).isTrue();
        assertThat(two.clients.publishedWill("car-2")).contains(false);
    }

    @Test
    void disconnectsManyClients() throws Exception {
        JsonObject counted = checked(
                one.send("POST", "/clients/disconnect", "{\"prefix\":\"car\",\"dryRun\":true}"), "DisconnectResult");
        assertThat(counted.get("matched").getAsInt()).isEqualTo(2);
        assertThat(one.clients.count()).isEqualTo(1);

        JsonObject done = checked(one.send("POST", "/clients/disconnect", "{\"prefix\":\"car\"}"), "DisconnectResult");
        assertThat(done.get("disconnected").getAsInt()).isEqualTo(2);
        assertThat(one.clients.count()).isZero();
        assertThat(two.clients.count()).isEqualTo(1);
    }

    @Test
    void deletesASession() throws Exception {
        checked(one.send("DELETE", "/clients/car-1", ""), "Changed");

        HttpResponse<String> gone = one.send("GET", "/clients/car-1", "");
        assertThat(gone.statusCode()).isEqualTo(404);
        assertThat(gone.body()).contains("\"code\":\"not_found\"", "car-1");
    }

    @Test
    void errorsNameTheValueAndWhatWasExpected() throws Exception {
        assertThat(one.send("GET", "/clients?limit=0", "").body()).contains("limit: 0 (expected: 1..1000)");
        assertThat(one.send("GET", "/clients?state=x", "").body()).contains("state: x (expected: connected or away)");
        for (String address : List.of("localhost", "10.0.0")) {
            HttpResponse<String> refused = one.send("GET", "/clients?address=" + address, "");
            assertThat(refused.statusCode()).isEqualTo(400);
            assertThat(refused.body()).contains("address: ", address + " (expected: an IP address");
        }
        assertThat(one.send("POST", "/clients/disconnect", "{\"prefx\":\"a\"}").body())
                .contains("property: prefx (expected: ids, prefix, after, dryRun, will)");
        assertThat(one.send("POST", "/clients/disconnect", "[]").body()).contains("body: [] (expected: a JSON object)");
        HttpResponse<String> wrong = one.send("PATCH", "/clients", "");
        assertThat(wrong.statusCode()).isEqualTo(405);
        assertThat(wrong.headers().firstValue("Allow")).contains("GET");
        Schema.check("Problem", JsonParser.parseString(wrong.body()));
    }
}
