// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delayed messages, receipts, replays, subscriptions of clients and forwards, in the API and in mqttctl. */
final class DeviceRoutesTest {

    private static final String SECRET = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private static final String FORWARD = "{\"url\":\"http://127.0.0.1:1/hidden-path\",\"filters\":[\"a/#\"]";

    private final FakeDirectory directory = new FakeDirectory();
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), directory, folder);
        gateway.addToken(new Token("plant", Role.PUBLISHER, Token.hashOf("publisher"), null));
        gateway.addToken(new Token("ann", Role.OPERATOR, Token.hashOf("operator"), null));
        gateway.addToken(new Token("bob", Role.VIEWER, Token.hashOf("viewer"), null));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private int status(String token, String method, String path, String body) throws Exception {
        return gateway.send(method, path, body, token).statusCode();
    }

    /** Publishes as an admin, and returns the id. */
    private String publish(String query) throws Exception {
        JsonObject published = JsonParser.parseString(
                        gateway.send("POST", "/publish?" + query, "content").body())
                .getAsJsonObject();
        Schema.check("Published", published);
        return published.get("id").getAsString();
    }

    private int ctl(String... line) {
        printed.reset();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        return new Ctl("http://127.0.0.1:" + gateway.address().getPort(), TestGateway.ADMIN, out, out, question -> true)
                .run(List.of(line));
    }

    private String printed() {
        return printed.toString(UTF_8);
    }

    @Test
    void aPublisherCancelsOnlyWhatItMayPublish() throws Exception {
        String own = "/delayed/" + publish("topic=plant/1&delaySeconds=60");
        String other = "/delayed/" + publish("topic=office/1&delaySeconds=60");

        assertThat(gateway.get("/delayed", "DelayedPage").get("total").getAsInt())
                .isEqualTo(2);
        assertThat(gateway.get(own, "Delayed").toString()).contains("content");
        assertThat(gateway.send("GET", own, "", "viewer").body())
                .contains("plant/1")
                .doesNotContain("content");
        assertThat(gateway.send("GET", "/delayed", "", "viewer").body())
                .contains("plant/1")
                .doesNotContain("content");
        assertThat(status("publisher", "GET", own, "")).isEqualTo(403);
        assertThat(status("viewer", "DELETE", own, "")).isEqualTo(403);
        assertThat(status("publisher", "DELETE", other, "")).isEqualTo(403);
        assertThat(gateway.send("DELETE", own, "", "publisher").body())
                .contains("dueAt")
                .doesNotContain("content");
        assertThat(status("publisher", "DELETE", own, "")).isEqualTo(404);
        assertThat(status("operator", "DELETE", other, "")).isEqualTo(200);
    }

    @Test
    void aDelayedMessageIsNotReportedAsLost() throws Exception {
        String id = publish("topic=plant/1&delaySeconds=60");

        assertThat(gateway.send("GET", "/messages/" + id, "").body()).contains("404", "is delayed until");
        assertThat(gateway.get("/messages/" + id + "/deliveries?client=car", "Delivery")
                        .toString())
                .contains("waiting", "is delayed until");
    }

    @Test
    void refusesOptionsOfAPublishThatCannotWork() throws Exception {
        for (String options : List.of(
                "delaySeconds=-1",
                "delaySeconds=99999999",
                "wait=other",
                "timeoutSeconds=1",
                "wait=receipt&timeoutSeconds=301",
                "wait=receipt&delaySeconds=1",
                "wait=answer&responseTopic=plant/1")) {
            assertThat(status("publisher", "POST", "/publish?topic=plant/1&" + options, "x"))
                    .as(options)
                    .isEqualTo(400);
        }
        assertThat(status("publisher", "POST", "/publish?topic=office/1&delaySeconds=1", "x"))
                .isEqualTo(403);
        assertThat(gateway.send("POST", "/publish?topic=plant/1&wait=answer&responseTopic=plant/2", "x", "publisher")
                        .body())
                .contains("403", "lets user=plant subscribe");
        assertThat(gateway.messages.appended()).isEmpty();
    }

    @Test
    void showsTheReceiptsOfAMessage() throws Exception {
        String id = publish("topic=plant/1&receipt=order-7&wait=receipt");

        assertThat(gateway.get("/receipts/" + id, "ReceiptList").toString()).contains("acknowledged", "order-7");
        assertThat(gateway.get("/receipts", "AwaitedReceiptPage").getAsJsonArray("items"))
                .isEmpty();
        assertThat(status("viewer", "GET", "/receipts/no-dot", "")).isEqualTo(400);
        assertThat(ctl("receipts", "show", id)).isZero();
        assertThat(printed()).contains("acknowledged");
    }

    @Test
    void onlyAdminsChangeForwardsAndNoRoleSeesTheirSecrets() throws Exception {
        String body = FORWARD + ",\"secret\":\"" + SECRET + "\",\"token\":\"hidden-token\"}";
        assertThat(status("operator", "PUT", "/forwards/f", body)).isEqualTo(403);

        HttpResponse<String> saved = gateway.send("PUT", "/forwards/f", body);

        assertThat(List.of(
                        saved.body(),
                        gateway.get("/forwards", "ForwardList").toString(),
                        gateway.get("/forwards/f", "Forward").toString()))
                .allSatisfy(text -> assertThat(text)
                        .contains("hidden-path", "\"isSigned\":true")
                        .doesNotContain("whsec_", "hidden-token"));
        assertThat(gateway.send("GET", "/forwards", "", "operator").body())
                .contains("127.0.0.1")
                .doesNotContain("hidden");
        assertThat(gateway.get("/audit", "AuditPage").toString())
                .contains("/forwards/f")
                .doesNotContain("whsec_", "hidden");
        assertThat(status("operator", "DELETE", "/forwards/f", "")).isEqualTo(403);
        assertThat(gateway.send("PUT", "/forwards/f", FORWARD + "}").body()).contains("\"hasToken\":true");
        assertThat(gateway.send("PUT", "/forwards/f", FORWARD.replace("hidden", "other") + "}")
                        .body())
                .contains("\"hasToken\":false", "\"isSigned\":false");
    }

    @Test
    void aNewForwardIsBinary() throws Exception {
        String binary = "\"mode\":\"binary\",\"batchSize\":1,\"maxRequests\":100,";
        assertThat(saveForward("")).contains(binary);

        assertThat(ctl("forwards", "bridge", "f", "mqtt://127.0.0.1:1", "out:a"))
                .isZero();
        assertThat(saveForward("")).as("a bridge has no mode to keep").contains(binary);
    }

    @Test
    void aSaveWithoutAModeKeepsTheModeAndItsLimits() throws Exception {
        saveForward(",\"mode\":\"batched\",\"batchSize\":9,\"maxRequests\":2");

        assertThat(saveForward("")).contains("\"mode\":\"batched\",\"batchSize\":9,\"maxRequests\":2,");
        assertThat(saveForward(",\"batchSize\":7")).contains("\"mode\":\"batched\",\"batchSize\":7,\"maxRequests\":2,");
        assertThat(saveForward(",\"mode\":\"structured\""))
                .contains("\"mode\":\"structured\",\"batchSize\":1,\"maxRequests\":100,");
        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:2/", "b")).isZero();
        assertThat(printed()).contains("structured");
    }

    @Test
    void aRefusedFormatNamesTheModeToTake() throws Exception {
        assertThat(saveForward(",\"mode\":\"legacy\"")).contains("legacy", "expected: binary", "structured", "batched");
        assertThat(saveForward(",\"batchSize\":9")).contains("batchSize: 9 (expected: 1, or the mode batched)");
        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:1/", "a", "--mode", "legacy"))
                .isEqualTo(64);
        assertThat(printed()).contains("binary, structured, batched");
        assertThat(gateway.send("GET", "/forwards/f", "").statusCode()).isEqualTo(404);
    }

    /** Gives the forward {@code f} the filter {@code a}, for which four messages wait. */
    static void addForwardWithBacklog(TestGateway gateway, FakeDirectory directory) throws Exception {
        gateway.send("PUT", "/forwards/f", FORWARD.replace("a/#", "a") + "}");
        TopicFilter filter = new TopicFilter("a");
        SessionChange subscribed = new SessionChange.Subscribed(
                filter, Qos.AT_LEAST_ONCE, gateway.messages.queueOf(filter), new StartPoint(Map.of("b", 6L)));
        directory.store(Forward.sessionOf("f").value(), SessionState.EMPTY.after(List.of(subscribed)));
    }

    @Test
    void aChangeThatDropsWaitingMessagesNeedsAConfirmation() throws Exception {
        addForwardWithBacklog(gateway, directory);
        String other = FORWARD.replace("a/#", "b") + "}";

        HttpResponse<String> refusal = gateway.send("PUT", "/forwards/f", other);

        assertThat(refusal.statusCode()).isEqualTo(409);
        Schema.check("Problem", JsonParser.parseString(refusal.body()));
        assertThat(refusal.body()).contains("\"drops_messages\"", "\"dropped\":4,\"droppedBound\":\"at_most\"");
        assertThat(gateway.send("GET", "/forwards/f", "").body()).contains("[\"a\"]");
        assertThat(saveForward("")).as("a wider filter").contains("[\"a/#\"]");
        assertThat(gateway.send("PUT", "/forwards/f?dropWaiting=true", other).body())
                .contains("[\"b\"]");
    }

    @Test
    void theMessagesThatAConfirmedChangeDropsAreCountedOnce() throws Exception {
        addForwardWithBacklog(gateway, directory);
        String other = FORWARD.replace("a/#", "b") + "}";

        gateway.send("PUT", "/forwards/f", other);
        gateway.send("PUT", "/forwards/f?dropWaiting=true", FORWARD + "}");
        assertThat(gateway.devices.meters.discarded("forward_changed"))
                .as("after a refused change, and a wider filter")
                .isZero();

        gateway.send("PUT", "/forwards/f?dropWaiting=true", other);
        assertThat(gateway.devices.meters.discarded("forward_changed")).isEqualTo(4);
        gateway.send("PUT", "/forwards/f?dropWaiting=true", other);
        assertThat(gateway.devices.meters.discarded("forward_changed")).isEqualTo(4);
    }

    @Test
    void mqttctlAsksBeforeAChangeDropsMessages() throws Exception {
        addForwardWithBacklog(gateway, directory);
        PrintStream out = new PrintStream(printed, true, UTF_8);
        Ctl declining = new Ctl(
                "http://127.0.0.1:" + gateway.address().getPort(), TestGateway.ADMIN, out, out, question -> false);

        assertThat(declining.run(List.of("forwards", "save", "f", "http://127.0.0.1:1/", "b")))
                .isEqualTo(1);
        assertThat(printed()).isEqualToIgnoringNewLines("mqttctl: the change drops up to 4 waiting messages");
        assertThat(gateway.send("GET", "/forwards/f", "").body()).contains("[\"a\"]");

        assertThat(declining.run(
                        List.of("forwards", "bridge", "f", "mqtt://127.0.0.1:1", "out:b", "--reason", "x", "--yes")))
                .isZero();
        assertThat(gateway.send("GET", "/forwards/f", "").body()).contains("[\"b\"]");

        addForwardWithBacklog(gateway, directory);
        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:1/", "c")).isZero();
        assertThat(printed()).contains("drops up to 4");
        assertThat(gateway.send("GET", "/forwards/f", "").body()).contains("[\"c\"]");
    }

    private String saveForward(String settings) throws Exception {
        return gateway.send("PUT", "/forwards/f", FORWARD + settings + "}").body();
    }

    @Test
    void onlyAdminsTestAForward() throws Exception {
        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:1/", "a/+/#", "--mode", "structured"))
                .isZero();
        assertThat(status("operator", "POST", "/forwards/f/test", "")).isEqualTo(403);
        assertThat(status(TestGateway.ADMIN, "POST", "/forwards/f/test?topic=a/%23", ""))
                .isEqualTo(400);
        Schema.check(
                "ForwardTrial",
                JsonParser.parseString(
                        gateway.send("POST", "/forwards/f/test", "").body()));

        assertThat(ctl("forwards", "test", "f")).isZero();
        assertThat(printed()).contains("200", "a/test/test {\"test\":true}");
        gateway.devices.problem = "status 500";
        assertThat(ctl("forwards", "test", "f", "on", "--topic", "a/b")).isEqualTo(1);
        assertThat(printed()).contains("500", "a/b on");
        assertThat(ctl("forwards", "test", "other")).isEqualTo(4);
        assertThat(printed()).contains("forward: other (expected: one of f)");
    }

    @Test
    void theStatusWarnsOfAForwardThatFails() throws Exception {
        assertThat(ctl("forwards", "bridge", "old", "mqtt://127.0.0.1:1", "out:a"))
                .isZero();
        assertThat(gateway.get("/overview", "Overview").toString()).contains("\"verdict\":\"ok\"");

        gateway.devices.problem = "not connected";

        assertThat(gateway.get("/overview", "Overview").toString())
                .contains("\"verdict\":\"warning\"", "\"kind\":\"forward\"");
        assertThat(ctl("status")).isZero();
        assertThat(printed()).contains("warning", "bridge old: not connected");
    }

    @Test
    void mqttctlSaysLastWhetherABridgeIsConnectedOrDeleted() {
        assertThat(ctl("forwards", "bridge", "b", "mqtt://127.0.0.1:1", "out:a"))
                .isZero();
        assertThat(printed().strip()).endsWith("the bridge b is saved and connected");

        gateway.devices.problem = "not connected";
        assertThat(ctl("forwards", "bridge", "b", "mqtt://127.0.0.1:1", "out:a"))
                .isZero();
        assertThat(printed().strip())
                .endsWith("is saved, but NOT CONNECTED, and keeps trying: <b>connection</b> refused");

        assertThat(ctl("forwards", "delete", "b")).isZero();
        assertThat(printed().strip()).endsWith("deleted: b");
    }

    @Test
    void aDirectionIsNotSilentlyTakenAsPartOfAFilter() throws Exception {
        assertThat(ctl("forwards", "save", "old", "mqtt://127.0.0.1:1", "out:a/#"))
                .isEqualTo(1);
        assertThat(printed()).contains("without a direction");
        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:1/", "out:a/#"))
                .isZero();
        assertThat(printed()).contains("out:a/# is taken literally");
    }

    @Test
    void mqttctlAddsABridgeAndNoRoleSeesItsSecrets(@TempDir Path folder) throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "own");
        TestIdentity identity = authority.client("bridge");
        identity.write(folder, "bridge");
        Path password = Files.writeString(folder.resolve("password"), "hidden-password\n");
        String line =
                "forwards bridge f mqtts://127.0.0.1:1 out:a/# in:old/b both:old/c --remotePrefix old/ --qos 0 --no-retain"
                        + " --username hidden-user --passwordFile " + password + " --trustedCertificatesFile "
                        + authority.file()
                        + " --certificateFile " + folder.resolve("bridge.pem") + " --keyFile "
                        + folder.resolve("bridge.key");

        assertThat(ctl(line.split(" ", -1))).isZero();

        assertThat(printed()).contains("connected", "refused");
        assertThat(gateway.get("/forwards/f", "Forward").toString())
                .contains(
                        "\"filters\":[\"a/#\",\"old/c\"]",
                        "\"inbound\":[\"old/b\",\"old/c\"]",
                        "\"qos\":0,\"retain\":false")
                .contains("\"hasPassword\":true,\"hasTrustedCertificates\":true,\"hasCertificate\":true")
                .doesNotContain("hidden-password", "BEGIN");
        assertThat(gateway.send("GET", "/forwards", "", "operator").body())
                .contains("old/b")
                .doesNotContain("hidden");
        assertThat(ctl("forwards", "save", "f", "mqtt://127.0.0.1:1", "a/#")).isZero();
        assertThat(gateway.get("/forwards/f", "Forward").toString()).contains("\"hasPassword\":false");
        assertThat(ctl("forwards", "bridge", "f", "mqtt://127.0.0.1:1", "a/#")).isEqualTo(64);
    }

    @Test
    void refusesForwardsThatCannotWork() throws Exception {
        for (String body : List.of(
                FORWARD.replace("http:", "ftp:"),
                FORWARD.replace("a/#", "$share/g/a"),
                FORWARD.replace("a/#", "$s/-1m/a"),
                FORWARD.replace("\"a/#\"", ""),
                FORWARD + ",\"batchSize\":0",
                FORWARD + ",\"mode\":\"xml\"",
                FORWARD + ",\"mode\":\"binary\",\"batchSize\":2",
                FORWARD + ",\"maxRequests\":0",
                FORWARD + ",\"token\":\"hidden\\ntoken\"")) {
            HttpResponse<String> refusal = gateway.send("PUT", "/forwards/f", body + "}");
            assertThat(refusal.statusCode()).as(body).isEqualTo(400);
            assertThat(refusal.body()).doesNotContain("hidden");
        }
        assertThat(status(TestGateway.ADMIN, "PUT", "/forwards/_f", FORWARD + "}"))
                .isEqualTo(400);
    }

    @Test
    void operatorsSubscribeClientsButNoForwards() throws Exception {
        String path = "/clients/car/subscriptions";
        String forward = URLEncoder.encode(Forward.sessionOf("f").value(), UTF_8);

        assertThat(status("viewer", "PUT", path, "{\"filter\":\"a\"}")).isEqualTo(403);
        for (String body :
                List.of("{}", "{\"filter\":\"a/#/b\"}", "{\"filter\":\"$s/soon/a\"}", "{\"filter\":\"a\",\"qos\":3}")) {
            assertThat(status("operator", "PUT", path, body)).as(body).isEqualTo(400);
        }
        assertThat(status("operator", "PUT", path.replace("car", forward), "{\"filter\":\"a\"}"))
                .isEqualTo(400);
        assertThat(gateway.devices.subscriptions).isEmpty();
        Schema.check(
                "ClientSubscription",
                JsonParser.parseString(gateway.send("PUT", path, "{\"filter\":\"a\"}", "operator")
                        .body()));
        assertThat(gateway.devices.subscriptions).isEqualTo(Map.of("car a", Qos.AT_LEAST_ONCE));
    }

    @Test
    void aReplayIsNoOrdinarySubscription() throws Exception {
        TopicFilter replay = new TopicFilter("$s/-15m/a/#");
        QueueName queue = ReplayFilter.queueOf(replay);
        directory.store(
                "car",
                SessionState.EMPTY.after(List.of(
                        new SessionChange.Subscribed(
                                replay,
                                Qos.AT_LEAST_ONCE,
                                queue,
                                new StartPoint(Map.of("$since", 1L)),
                                SubscriptionOptions.NONE),
                        new SessionChange.Moved(new QueueName("$never-connected"), "", 0))));

        assertThat(gateway.get("/clients/car", "ClientDetails")
                        .getAsJsonArray("subscriptions")
                        .toString())
                .contains("-15m")
                .doesNotContain("behind");
        assertThat(gateway.get("/messages/a.1/deliveries?client=car", "Delivery")
                        .toString())
                .contains("unknown", "A replay of the client");
        assertThat(status("operator", "PUT", "/clients/car/position", "{\"to\":\"2020-01-31T00:00:00Z\"}"))
                .isEqualTo(200);
        assertThat(gateway.clients.moved).isEmpty();
        assertThat(gateway.send("GET", "/clients/car/diagnosis", "").body()).contains("replay are not counted");
        assertThat(status("operator", "PUT", "/clients/car/position", "{\"to\":\"now\"}"))
                .isEqualTo(200);
        assertThat(gateway.clients.moved).containsOnlyKeys(queue);
        assertThat(gateway.get("/replays", "ReplayList").get("total").getAsInt())
                .isZero();
    }

    @Test
    void mqttctlDelaysAndCancels() {
        assertThat(ctl("publish", "plant/1", "later", "--delaySeconds", "60", "-o", "json"))
                .isZero();
        String id =
                JsonParser.parseString(printed()).getAsJsonObject().get("id").getAsString();

        assertThat(ctl("delayed", "list", "--prefix", "plant/")).isZero();
        assertThat(printed()).contains(id, "later");
        assertThat(ctl("delayed", "cancel", id)).isZero();
        assertThat(ctl("delayed", "show", id)).isEqualTo(4);
    }

    @Test
    void mqttctlFailsUnlessWhatItWaitsForArrives() {
        assertThat(ctl("publish", "plant/1", "x", "--wait", "receipt")).isZero();
        gateway.devices.result = "refused";
        assertThat(ctl("publish", "plant/1", "x", "--wait", "receipt")).isEqualTo(1);
        assertThat(printed()).contains("result: refused (expected");
        assertThat(ctl("publish", "plant/1", "x", "--wait", "answer", "--timeoutSeconds", "1"))
                .isEqualTo(1);
        assertThat(printed()).contains("id: plant.", "no answer came in 1 s");
    }

    @Test
    void mqttctlSubscribesAClient() {
        gateway.clients.connect("car/1", "ann");

        assertThat(ctl("clients", "subscribe", "car/1", "$s/-15m/a/+", "--qos", "0"))
                .isZero();
        assertThat(gateway.devices.subscriptions).isEqualTo(Map.of("car/1 $s/-15m/a/+", Qos.AT_MOST_ONCE));
        assertThat(ctl("clients", "unsubscribe", "car/1", "$s/-15m/a/+")).isZero();
        assertThat(ctl("clients", "unsubscribe", "car/1", "$s/-15m/a/+")).isEqualTo(4);
    }

    @Test
    void mqttctlKnowsForwardsByName(@TempDir Path folder) throws Exception {
        String secret =
                Files.writeString(folder.resolve("secret"), SECRET + "\n").toString();
        directory.store(Forward.sessionOf("f").value(), SessionState.EMPTY);
        gateway.devices.problem = "status 500";

        assertThat(ctl("forwards", "save", "f", "http://127.0.0.1:1/", "a/#", "--secretFile", secret + "-none"))
                .isEqualTo(64);
        assertThat(ctl(
                        "forwards",
                        "save",
                        "f",
                        "http://127.0.0.1:1/",
                        "a/#",
                        "b,c",
                        "--secretFile",
                        secret,
                        "--mode",
                        "batched",
                        "--batchSize",
                        "9"))
                .isZero();
        assertThat(gateway.devices.forwards.load().toCompletableFuture().join())
                .singleElement()
                .satisfies(saved -> {
                    assertThat(saved.filters()).extracting(TopicFilter::value).containsExactly("a/#", "b,c");
                    assertThat(saved.secret()).isEqualTo(SECRET);
                    assertThat(saved.batchSize()).isEqualTo(9);
                });
        assertThat(ctl("status")).isZero();
        assertThat(printed()).contains("mqttctl forwards list");
        assertThat(ctl("forwards", "deadletters", "f")).isZero();
        assertThat(printed()).contains("retry.9");
        assertThat(ctl("forwards", "redeliver", "f", "retry.9")).isZero();
        assertThat(gateway.redelivered).containsExactly("$share//forward/f a/9");
        assertThat(ctl("forwards", "delete", "f")).isZero();
        assertThat(ctl("forwards", "deadletters", "f")).isEqualTo(4);
    }
}
