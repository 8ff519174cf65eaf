// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees and changes through the API, with real clients, files and a real broker. */
final class OperatorTest {

    private static final String PASSWORD = "of-this-test";

    private static GatewayUnderTest gateway;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Path users = folder.resolve("users");
        AtomicFile.writeSecret(
                users,
                ("office:"
                                + PasswordHash.of(Host.system(), PASSWORD.getBytes(StandardCharsets.UTF_8))
                                        .text())
                        .getBytes(StandardCharsets.UTF_8));
        Path rules = Files.writeString(folder.resolve("acl.conf"), """
                # rules
                deny both topic=secret/#
                deny both topic="d/${client_id}/#"
                allow subscribe topic=$SYS/brokers/#
                allow both
                deny join group=closed
                deny purge queue=orders
                """);
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(),
                Map.of(
                        "MQTT_AUTH", "file",
                        "MQTT_USERS_FILE", users.toString(),
                        "MQTT_ACL_FILE", rules.toString(),
                        "MQTT_ADMIN_TOKEN", "token-of-this-test",
                        "MQTT_JWT_KEYS_URL", "https://example.com/keys?token-of-this-test"));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private String send(String method, String path, String body) throws Exception {
        return gateway.api().send(method, path, body).body();
    }

    private String get(String path) throws Exception {
        return send("GET", path, "");
    }

    private void awaitAnswer(String path, String... texts) {
        await().atMost(ApiFixture.PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(get(path)).contains(texts));
    }

    private static String tryToConnect(String id, String user, String password) throws IOException {
        try (PacketClient client = new PacketClient(gateway.address().getPort())) {
            return client.begin(id, user, password);
        }
    }

    private static PacketClient subscriber(String id, String filter) throws IOException {
        PacketClient client = new PacketClient(gateway.address().getPort());
        client.resume(id, "office", PASSWORD);
        client.subscribe(filter, 1);
        return client;
    }

    @Test
    void aRefusedClientHasAReasonAndAnEvent() throws Exception {
        try (PacketClient watcher = subscriber("watcher", "$SYS/brokers/+/clients/boiler/refused")) {
            tryToConnect("boiler", "office", "wrong");
            tryToConnect("stranger", "nobody", "wrong");

            assertThat(get("/clients/boiler/diagnosis")).contains("127.0.0.1: Wrong password");
            assertThat(get("/refusals?client=stranger")).contains("unknown_user");
            assertThat(watcher.receive().text()).contains("\"reason\":\"wrong_password\"", "\"count\":1");
        }
    }

    @Test
    void anAddedUserCanConnectUntilItIsRemoved() throws Exception {
        String accepted = tryToConnect("first", "office", PASSWORD);
        send("PUT", "/users/alice", "{\"password\":\"pässword\"}");

        assertThat(get("/users")).contains("alice", "office");
        try (PacketClient alice = new PacketClient(gateway.address().getPort())) {
            assertThat(alice.begin("alice", "alice", "pässword")).isEqualTo(accepted);
            assertThat(send("DELETE", "/users/alice", "")).contains("\"existed\":true");
            awaitAnswer("/clients/alice", "\"status\":404");
        }
        assertThat(tryToConnect("alice", "alice", "pässword")).isNotEqualTo(accepted);
        assertThat(get("/users")).doesNotContain("alice");
        assertThat(send("PUT", "/users/%23x", "{\"password\":\"p\"}")).contains("must not begin with #");
    }

    @Test
    void importedUsersAndRulesWorkAndAreReplacedByTheNextImport(@TempDir Path folder) throws Exception {
        // MD5 of secretsalt
        Path users = Files.writeString(
                folder.resolve("users"), "user_id,password_hash,salt\npump,99cd2e5a95d555ee7be3b038a4a84625,salt\n");
        Path rules = Files.writeString(folder.resolve("rules"), "{deny, {zone, z}, all, [\"a\"]}.\n{allow, all}.");
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        Ctl ctl = new Ctl(gateway.adminUri("").toString(), gateway.localToken(), out, out, question -> true);
        List<String> command = List.of("import", users.toString(), rules.toString());
        try {
            assertThat(ctl.run(command)).isOne();
            assertThat(get("/users")).doesNotContain("pump");
            assertThat(ctl.run(List.of("import", "--partial", rules.toString())))
                    .isOne();
            assertThat(get("/rules/stored")).doesNotContain("allow both");
            for (String topic : List.of("former", "latest")) {
                Files.writeString(rules, "{deny, {user, \"pump\"}, all, [\"" + topic + "\"]}.");
                assertThat(ctl.run(command)).isZero();
            }

            assertThat(said.toString(StandardCharsets.UTF_8)).contains(rules + ":1: {zone, z}", "100% 1 of 1 users");
            assertThat(get("/rules/stored")).contains("topic=latest").doesNotContain("topic=former");
            assertThat(tryToConnect("pump", "pump", "secret")).isEqualTo(tryToConnect("desk", "office", PASSWORD));

            send("DELETE", "/users/pump", "");
            assertThat(ctl.run(command)).isZero();
            assertThat(said.toString(StandardCharsets.UTF_8)).contains(users + ":2: skipped: user pump was removed");
            assertThat(get("/users")).doesNotContain("pump");
            assertThat(ctl.run(List.of("import", "--overwrite", users.toString())))
                    .isZero();
            assertThat(get("/users")).contains("pump");
        } finally {
            send("PUT", "/rules/stored", "{\"text\":\"\"}");
        }
    }

    @Test
    void explainsDecisionsAboutGroupsAndQueues() throws Exception {
        String question = "/rules/decision?client=c&action=";
        assertThat(get(question + "subscribe&topic=$share/closed/a")).contains("Denied by line 6");
        assertThat(get(question + "subscribe&topic=$share/open/a")).contains("Allowed by line 5");
        assertThat(get(question + "purge&topic=orders")).contains("Denied by line 7");
        assertThat(get(question + "consume&topic=orders")).contains("\"isAllowed\":true");
    }

    @Test
    void showsRulesSettingsAndTheClusterWithoutSecrets() throws Exception {
        assertThat(get("/rules/decision?client=c&action=subscribe&topic=secret/%2B"))
                .contains("Denied by line 2");
        assertThat(get("/rules/decision?client=c&action=publish&topic=plant")).contains("Allowed by line 5");
        assertThat(get("/overview")).contains("\"kind\":\"rules\"", "acl.conf:3");
        assertThat(get("/settings")).contains("https://example.com/(secret)").doesNotContain("token-of-this-test");
        assertThat(get("/listeners"))
                .contains(
                        "\"authentication\":[\"file\"]", ":" + gateway.address().getPort());
        assertThat(get("/cluster")).contains("\"capabilities\":[\"lightQueues\"", "\"maxHeapBytes\"", "\"role\"");
        awaitAnswer("/charts", "\"connections\"", "started");
    }

    @Test
    void aGroupThatFallsBehindIsMovedAndDeletedWhileItsMemberStays() throws Exception {
        String topic = GatewayUnderTest.fresh();
        String group = "/groups/%24share%2Fworkers%2F" + topic;
        String message = "{\"topic\":\"" + topic + "\",\"payload\":\"old\"}";
        try (PacketClient worker = subscriber("worker", "$share/workers/" + topic)) {
            send("POST", "/publish/bulk", "{\"messages\":[" + (message + ",").repeat(299) + message + "]}");
            awaitAnswer(group, "300 messages wait", "\"id\":\"worker\"");
            assertThat(get("/clients/worker/diagnosis")).contains("groupBehind");
            assertThat(get("/topics?prefix=" + topic)).contains("\"subscriptions\":1");
            assertThat(get("/clients/worker/messages?limit=1")).contains("\"payload\":\"old\"");

            assertThat(send("PUT", group + "/position", "{\"to\":\"now\"}")).contains("\"hadSession\":true");
            awaitAnswer(group, "keeps up, with 1 member", "\"behind\":0");
            send("POST", "/publish?topic=" + topic, "moved");
            assertThat(worker.receiveUntil(text -> text.endsWith("moved"))).hasSizeLessThan(100);

            assertThat(send("DELETE", group, "")).contains("\"hadSession\":true");
            awaitAnswer(group, "keeps up, with 1 member");
            send("POST", "/publish?topic=" + topic, "deleted");
            assertThat(worker.receive().text()).endsWith("deleted");
            worker.leave();
        }
        awaitAnswer("/groups", topic + "\",\"members\":0");
    }
}
