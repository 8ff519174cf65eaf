// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CtlTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
    private boolean answer;
    private final InMemoryCluster cluster = new InMemoryCluster();
    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(cluster.join("one"), new FakeDirectory(), folder);
        gateway.clients.connect("car/1", "ann");
        gateway.clients.connect("car/2", "bob");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private int run(String... line) {
        out.reset();
        messages.reset();
        String server = "http://127.0.0.1:" + gateway.address().getPort();
        return new Ctl(server, TestGateway.ADMIN, new PrintStream(out), new PrintStream(messages), question -> answer)
                .run(List.of(line));
    }

    private String printed() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void anImportStoresNoRulesIfTheGatewayTakesNoUsers(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(
                folder.resolve("users"), "user_id,password_hash,salt\npump,99cd2e5a95d555ee7be3b038a4a84625,salt\n");
        Path rules = Files.writeString(folder.resolve("rules"), "{deny, all}.");
        gateway.access.hasUsers = false;

        assertThat(run("import", users.toString(), rules.toString())).isOne();

        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("set auth=file", "usersFile=none", "restart");
        assertThat(gateway.get("/rules/stored", "StoredRules").toString()).doesNotContain("deny");
    }

    @Test
    void importsNamespacesIntoTenantsWithTheRules(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(
                folder.resolve("users"), "user_id,password,is_superuser,namespace\npump,p,false,\nboss,p,true,acme\n");
        Path rules = Files.writeString(folder.resolve("rules"), "{deny, all}.");

        assertThat(run("import", users.toString(), rules.toString())).isZero();

        assertThat(gateway.get("/users?tenant=acme", "UserPage").toString())
                .contains("boss")
                .doesNotContain("pump");
        assertThat(gateway.get("/users", "UserPage").toString())
                .contains("pump")
                .doesNotContain("\"boss");
        assertThat(gateway.get("/rules/stored?tenant=acme", "StoredRules").toString())
                .contains("boss", "deny both");
        assertThat(gateway.get("/rules/stored", "StoredRules").toString()).doesNotContain("boss");
    }

    @Test
    void aNamespaceGetsNoMoreThanTheDefaultTenant(@TempDir Path folder) throws Exception {
        String users = usersOfANamespace(folder);
        Path rules = Files.writeString(folder.resolve("rules"), "{allow, all, all, [\"a\"]}.");
        Path more = Files.writeString(folder.resolve("more"), "{allow, all, all, [\"b\"]}.");

        assertThat(run("import", users, rules.toString())).isZero();
        assertThat(run("import", users, rules.toString())).as("repeated").isZero();
        assertThat(run("import", "--tenant", "acme", more.toString())).isZero();

        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("the rules of " + rules + " stay in effect");
        assertThat(gateway.get("/rules/stored?tenant=acme", "StoredRules").toString())
                .containsSubsequence("topic=a", "topic=b", "deny both")
                .containsOnlyOnce("deny both");
    }

    @Test
    void importsNoNamespaceWithoutItsDenials(@TempDir Path folder) throws Exception {
        Path rules = Files.writeString(folder.resolve("rules"), "{deny, {zone, \"z\"}, all, [\"a\"]}.");

        assertThat(run("import", "--partial", usersOfANamespace(folder), rules.toString()))
                .isOne();

        assertThat(gateway.get("/tenants", "TenantPage").toString()).doesNotContain("acme");
    }

    @Test
    void importsIntoAnotherTenantOnlyIfItIsNamed(@TempDir Path folder) throws Exception {
        String users = usersOfANamespace(folder);
        assertThat(run("tenants", "add", "acme")).isZero();
        assertThat(run("tenants", "add", "acne")).isZero();

        assertThat(run("import", users)).isOne();
        assertThat(run("import", "--tenant", "acne", users)).isNotZero();
        assertThat(gateway.get("/users?tenant=acme", "UserPage").toString()).doesNotContain("boss");

        assertThat(run("import", "--tenant", "acme", users)).isZero();
        assertThat(gateway.get("/users?tenant=acme", "UserPage").toString()).contains("boss");
    }

    private static String usersOfANamespace(Path folder) throws IOException {
        return Files.writeString(
                        folder.resolve("users"), "user_id,password,is_superuser,namespace\nboss,p,false,acme\n")
                .toString();
    }

    @Test
    void importsOnlyRulesWithTheirOwnEndBeforeTheRuleThatTheUpgradeHasAdded(@TempDir Path folder) throws Exception {
        String migrated = "deny both topic=a\n" + StoredRuleText.WRITTEN_OUT + "\nallow both\n";
        gateway.send("PUT", "/rules/stored", "{\"text\":\"" + migrated.replace("\n", "\\n") + "\"}");
        Path rules = Files.writeString(folder.resolve("rules"), "{deny, all, all, [\"secret\"]}.");

        assertThat(run("import", rules.toString())).isOne();
        assertThat(gateway.get("/rules/stored", "StoredRules").get("text").getAsString())
                .isEqualTo(migrated);

        Files.writeString(rules, "{deny, all, all, [\"secret\"]}.\n{deny, all}.");
        assertThat(run("import", rules.toString())).isZero();
        assertThat(gateway.get("/rules/stored", "StoredRules").get("text").getAsString())
                .containsSubsequence("topic=secret", "deny both\n", "allow both");
    }

    @Test
    void previewsAFileOfRules(@TempDir Path folder) throws Exception {
        gateway.clients.connect("valve", "plant");
        Path rules = Files.writeString(folder.resolve("rules"), "deny both\r\n", StandardCharsets.UTF_16);

        assertThat(run("rules", "preview", rules.toString())).isZero();
        assertThat(printed()).contains("valve", "subscribe", "a/#");
    }

    @Test
    void namesAWrongRuleByTheFileOfTheUser(@TempDir Path folder) throws Exception {
        Path rules = Files.writeString(folder.resolve("draft.conf"), "alow both\n");

        for (String verb : List.of("preview", "set")) {
            assertThat(run("rules", verb, rules.toString(), "--yes")).isOne();
            assertThat(messages.toString(StandardCharsets.UTF_8)).startsWith("mqttctl: " + rules + ":1: ");
        }
    }

    @Test
    void generatesUsersAndPrintsOnlyPasswordsThatAreStored(@TempDir Path folder) throws Exception {
        Path first = Files.writeString(folder.resolve("first"), "meter-1\n");
        Path all = Files.writeString(
                folder.resolve("all"), "\uFEFF# meters\r\nmeter-1\r\n\r\n电表-2 \r\n", StandardCharsets.UTF_16LE);
        assertThat(run("users", "generate", first.toString())).isZero();
        assertThat(printed().strip()).matches("meter-1:[A-Za-z0-9]{22}");
        String before = printed().strip();

        assertThat(run("users", "generate", all.toString())).isOne();
        assertThat(printed().strip()).matches("电表-2:[A-Za-z0-9]{22}");
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("all:2: skipped", "--overwrite");

        assertThat(run("users", "generate", all.toString(), "--overwrite")).isZero();
        assertThat(printed().lines()).hasSize(2).doesNotContain(before);
    }

    @Test
    void generatesNoUserFromAFileWithARepeatedName(@TempDir Path folder) throws Exception {
        Path names = Files.writeString(folder.resolve("names"), "a\nb\na\n");

        assertThat(run("users", "generate", names.toString())).isEqualTo(64);

        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("names:3: a again");
        assertThat(printed()).isEmpty();
    }

    @Test
    void printsGeneratedPasswordsAsJson(@TempDir Path folder) throws Exception {
        String names =
                Files.writeString(folder.resolve("names"), "serial\na\nb\n").toString();
        String user = "\\{\"name\":\"[ab]\",\"password\":\"\\w{22}\"}";

        assertThat(run("users", "generate", names, "-o", "json")).isZero();
        assertThat(printed().replaceAll("\\s", "")).matches("\\[" + user + "," + user + "]");
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("names:1: serial is taken as a header");

        assertThat(run("users", "generate", names, "-o", "json"))
                .as("they exist")
                .isOne();
        assertThat(printed().strip()).isEqualTo("[]");

        assertThat(run("users", "generate", names, "-o", "jsonl", "--overwrite"))
                .isZero();
        assertThat(printed().lines()).hasSize(2).allMatch(line -> line.matches(user));
    }

    @Test
    void namesEachWrongLineBeforeItStoresAUser(@TempDir Path folder) throws Exception {
        Path names = Files.writeString(folder.resolve("names"), "SN1\nSN2,Berlin\nSN3 # cellar\n");

        assertThat(run("users", "generate", names.toString())).isEqualTo(64);

        assertThat(messages.toString(StandardCharsets.UTF_8))
                .contains("names:2: 2 cells", "names:3: ", "nothing was stored");
        assertThat(gateway.get("/users", "UserPage").toString()).doesNotContain("SN1");
    }

    @Test
    void takesASizeOnlyForAQuotaOfBytes() {
        assertThat(run("quotas", "set", "ann", "retained_bytes", "2MB")).isZero();
        assertThat(printed()).contains("limit: 2097152");
        assertThat(run("quotas", "set", "ann", "sessions", "2MB")).isOne();
    }

    @Test
    void importsATableOfUsersWithoutAdviceOnRules(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users.csv"), "username,password\r\npump,secret\r\n");

        assertThat(run("import", users.toString())).isZero();

        assertThat(printed()).contains("addedUsers: 1");
        assertThat(messages.toString(StandardCharsets.UTF_8)).doesNotContain("last rule");
    }

    @Test
    void takesDurationsForTimes() {
        assertThat(run("bans", "add", "client", "car/9", "--until", "1h", "--yes"))
                .isZero();
        assertThat(printed()).contains("until: ");
        assertThat(run("bans", "add", "client", "car/9", "--until", "2001-01-01T00:00:00Z", "--yes"))
                .as("only the gateway knows that this is wrong")
                .isEqualTo(64);
    }

    @Test
    void showsMemoryInMegabytesOnlyToPeople() {
        assertThat(run("cluster")).isZero();
        assertThat(printed()).containsPattern("one +\\d+ MB +\\d+ MB");
        assertThat(run("cluster", "-o", "json")).isZero();
        assertThat(printed()).containsPattern("\"heapBytes\":\\d+,");
    }

    @Test
    void statusNamesTheGatewaysThatHoldAnUpgradeOpen() {
        assertThat(run("status")).isZero();
        assertThat(printed()).doesNotContain("compatibleWith");

        gateway.compatibleWith = "6";
        assertThat(run("status")).isZero();
        assertThat(printed()).containsPattern("compatibleWith\\Rone .* 6\\R");
    }

    @Test
    void generatesNoUserFromItsOwnOutput(@TempDir Path folder) throws Exception {
        Path passwords = Files.writeString(folder.resolve("passwords"), "a:the-password\n");

        assertThat(run("users", "generate", passwords.toString())).isEqualTo(64);

        assertThat(messages.toString(StandardCharsets.UTF_8))
                .contains("passwords:1: a colon")
                .doesNotContain("the-password");
    }

    @Test
    void saysThatUsersAreStoredIfTheirPasswordsCannotBeWritten(@TempDir Path folder) throws Exception {
        Path names = Files.writeString(folder.resolve("names"), "a\n");
        PrintStream closed = new PrintStream(out);
        closed.close();
        String server = "http://127.0.0.1:" + gateway.address().getPort();

        int code = new Ctl(server, TestGateway.ADMIN, closed, new PrintStream(messages), question -> answer)
                .run(List.of("users", "generate", names.toString()));

        assertThat(code).isOne();
        assertThat(messages.toString(StandardCharsets.UTF_8))
                .contains("cannot be written", "passwords that nobody has", "--overwrite");
    }

    @Test
    void printsTablesAndJson() {
        assertThat(run("clients", "list")).isZero();
        assertThat(printed().lines()).hasSize(3).first().asString().startsWith("id     state      gateway  address");

        assertThat(run("clients", "list", "-o", "jsonl", "--limit", "1")).isZero();
        assertThat(printed().lines()).singleElement().asString().startsWith("{\"id\":\"car/1\"");

        assertThat(run("clients", "show", "car/2")).isZero();
        assertThat(printed()).contains("client.connection.user: bob", "behind: 3", "subscriptions:");
    }

    @Test
    void saysThatAListIsEmptyWithoutChangingTheOutputForScripts() {
        assertThat(run("groups", "list")).isZero();
        assertThat(printed().lines()).singleElement().asString().startsWith("id  members  behind");
        assertThat(messages.toString(StandardCharsets.UTF_8).lines()).containsExactly("mqttctl: none found");

        assertThat(run("groups", "list", "-o", "json")).isZero();
        assertThat(printed().lines()).containsExactly("[]");
        assertThat(messages.size()).isZero();

        assertThat(run("clients", "list")).isZero();
        assertThat(messages.size()).isZero();
    }

    @Test
    void saysInWordsWhyAClientIsRefused() {
        gateway.refusals.add(new RefusedConnection("boiler\u202E", "192.0.2.7", RefusalReason.WRONG_PASSWORD, ""));

        assertThat(run("clients", "show", "boiler\u202E")).isEqualTo(4);
        assertThat(printed()).contains("error: It was refused", "Wrong password");
        assertThat(run("status")).isZero();
        assertThat(printed()).contains("mqttctl refusals");
        assertThat(run("refusals")).isZero();
        assertThat(printed()).contains("boiler", "wrong_password").doesNotContain("\u202E");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster, lightQueues",
        "charts, marks:",
        "topics, topic",
        "topics flow a/#, messagesPerSecond: 0",
        "subscriptions --filter a/# --state away, client",
        "backlog, behind: ",
        "endpoints, authentication",
        "groups list, id",
        "messages list a/1, storedAt",
        "clients messages car/1, storedAt",
        "users add alice secret, existed: false",
        "rules list, no wildcard",
        "rules check car/1 publish ann/1, Allowed by line 1",
        "listeners, CN=gateway",
        "settings, service.conf"
    })
    void showsTheWholeSystem(String command, String text) {
        assertThat(run(command.split(" ", -1))).isZero();
        assertThat(printed()).contains(text);
    }

    @Test
    void statusCountsClientsThatNeedAttention() {
        assertThat(run("status")).isZero();
        assertThat(printed()).startsWith("verdict: ok").doesNotContain("attention");

        gateway.history
                .before(ClientEvents.UNUSED)
                .denied(new Person(new ClientId("car/1"), "ann", "192.0.2.1"), "publish", "a", Qos.AT_MOST_ONCE);
        assertThat(run("status")).isZero();
        assertThat(printed())
                .contains("clients that need attention:", "1        denied by the rules  mqttctl top denied");

        assertThat(run("clients", "show", "car/1")).isZero();
        assertThat(printed()).contains("denied by rules:").doesNotContain("latest events");
    }

    @Test
    void showsHowManyMessagesOfAClientHaveExpired() {
        MessagesExpired expired = new MessagesExpired(new TopicFilter("a/#"), "b", 17);
        gateway.history
                .before(ClientEvents.UNUSED)
                .messagesExpired(new ClientEvent(new ClientId("car/1"), 1, 1, 1, expired));
        for (String command : List.of("show", "events")) {
            assertThat(run("clients", command, "car/1")).isZero();
            assertThat(printed()).containsPattern("messagesExpired .*17 +a/#");
        }
    }

    @Test
    void aBadVerdictFailsStatusOnlyIfItIsStrict() {
        assertThat(run("status", "--strict")).isZero();

        gateway.problems = List.of("broker=a is slow");
        assertThat(run("status")).isZero();
        assertThat(run("status", "--strict", "-o", "json")).isOne();
        assertThat(run("status", "--strict")).isOne();
        assertThat(printed()).contains("verdict: warning", "broker=a is slow");
    }

    @Test
    void statusTellsEachProblemOnce(@TempDir Path other) {
        cluster.join("three");
        cluster.kill("three");
        try (TestGateway second = new TestGateway(cluster.join("two"), new FakeDirectory(), other)) {
            gateway.problems = List.of("broker=a is slow");
            second.problems = List.of("broker=a is slow");
            second.brokerProblems = List.of(new GatewayReport.BrokerProblem("a", "slow", "broker=a is slow"));

            assertThat(run("status")).isZero();
        }
        assertThat(printed() + messages.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("broker=a is slow")
                .containsOnlyOnce("crashed")
                .contains("one, two");
    }

    @Test
    void statusCountsDevicesThatReconnectConstantlyButNotThoseThatLeaveProperly() {
        gateway.reportConnections("sensor", 6, "disconnect");
        assertThat(run("status")).isZero();
        assertThat(printed()).doesNotContain("attention");

        gateway.reportConnections("pump", 5, "taken_over");
        assertThat(run("status")).isZero();
        assertThat(printed())
                .contains("1        reconnecting constantly  mqttctl top reconnects --by withoutDisconnect");
    }

    @Test
    void warnsBeforeItDrainsTheOnlyGateway(@TempDir Path other) {
        String warning = "no other gateway is ready, so the clients cannot connect until \"gateways resume one\"";
        assertThat(run("gateways", "drain", "one")).isEqualTo(1);
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains(warning);
        assertThat(run("gateways", "drain", "one", "--yes")).isZero();
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains(warning);

        try (TestGateway second = new TestGateway(cluster.join("two"), new FakeDirectory(), other)) {
            second.clients.connect("car/3", "ann");
            assertThat(run("gateways", "drain", "one", "--yes")).isZero();
            assertThat(messages.toString(StandardCharsets.UTF_8)).isEmpty();

            assertThat(run("gateways", "drain", "two", "--yes")).isZero();
            assertThat(messages.toString(StandardCharsets.UTF_8))
                    .as("one drains, too")
                    .contains("no other gateway");
            assertThat(printed()).contains("state: draining", "connections: 1");
        }
    }

    @Test
    void showsWhatWasDeniedToAClientThatHasGone() {
        gateway.history
                .before(ClientEvents.UNUSED)
                .denied(new Person(new ClientId("car/3"), "ann", "192.0.2.1"), "publish", "a/b", Qos.AT_MOST_ONCE);

        assertThat(run("clients", "show", "car/3")).isEqualTo(4);
        assertThat(printed()).contains("denied by rules:", "a/b");
        assertThat(run("clients", "events", "car/3")).isZero();
        assertThat(printed()).contains("denied by rules:", "a/b");
    }

    @Test
    void exitCodesTellWhatFailed() {
        assertThat(run("clients", "show", "none")).isEqualTo(4);
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("client: none (expected:");
        assertThat(run("clients", "sow")).isEqualTo(64);
        assertThat(run("clients", "show")).isEqualTo(64);
        assertThat(run("clients", "list", "--prefx", "a")).isEqualTo(64);
        assertThat(run("bans", "add", "device", "x", "--yes")).isEqualTo(1);
        gateway.close();
        assertThat(run("status")).isEqualTo(3);
    }

    @Test
    void asksBeforeItDeletes() {
        assertThat(run("clients", "forget", "car/1")).isEqualTo(1);
        assertThat(gateway.clients.count()).isEqualTo(2);

        answer = true;
        assertThat(run("clients", "forget", "car/1")).isZero();
        assertThat(run("clients", "forget", "car/2", "--yes")).isZero();
        assertThat(gateway.clients.count()).isZero();
    }

    @Test
    void publishes() {
        assertThat(run("publish", "a/1", "21.5", "--qos", "0", "--retain")).isZero();
        assertThat(gateway.messages.appended())
                .singleElement()
                .satisfies(message -> assertThat(message.payload().utf8()).isEqualTo("21.5"));
        assertThat(run("retained", "list")).isZero();
        assertThat(printed()).contains("a/1");
    }

    @Test
    void restoresADeletedMessageWithOrWithoutItsText() {
        assertThat(run("publish", "a/1", "21.5", "--retain")).isZero();
        assertThat(run("retained", "delete", "a/1", "-o", "json")).isZero();
        String deleted = printed();
        assertThat(run("retained", "restore", "a/1", deleted)).isZero();
        assertThat(run("retained", "show", "a/1")).isZero();
        assertThat(printed()).contains("payload: 21.5");

        assertThat(run("retained", "restore", "a/1")).isZero();
        assertThat(run("retained", "show", "a/1")).isZero();
        assertThat(printed()).as("the last one that RocketMQ has").contains("payload: secret");
        assertThat(run("retained", "restore")).isEqualTo(64);
        assertThat(run("retained", "restore", "a/1", "{}", "x")).isEqualTo(64);
    }

    /** Deletes a retained message, which needs the role operator. */
    private int deleteWith(String token, Path local) throws Exception {
        Map<String, String> environment = Map.of(
                "MQTT_ADMIN_URL",
                "http://127.0.0.1:" + gateway.address().getPort(),
                "MQTT_ADMIN_TOKEN",
                token,
                "MQTT_LOCAL_TOKEN_FILE",
                local.toString());
        return Ctl.of(environment, new PrintStream(out), new PrintStream(messages), question -> true)
                .run(List.of("retained", "delete", "a/1"));
    }

    @Test
    void usesTheTokenOfItsInstallationInsteadOfThatForMonitoring(@TempDir Path folder) throws Exception {
        gateway.addToken(new Token("local", Role.OPERATOR, Token.hashOf("local-secret"), null));
        gateway.addToken(new Token("ann", Role.VIEWER, Token.hashOf("ann-secret"), null));
        Path local = Files.writeString(folder.resolve("admin-token"), "local-secret\n");
        gateway.access.allowsAll = true;
        run("publish", "a/1", "x", "--retain");

        assertThat(deleteWith("ann-secret", local)).isEqualTo(1);
        assertThat(deleteWith(TestGateway.ADMIN, local)).isZero();

        assertThat(run("audit", "--limit", "2", "-o", "jsonl")).isZero();
        assertThat(printed().lines())
                .satisfiesExactly(
                        last -> assertThat(last).contains("\"who\":\"local\"", "\"result\":200"),
                        first -> assertThat(first).contains("\"who\":\"ann\"", "\"result\":403"));
    }

    @Test
    void namesAnAddressThatIsNoUrl() {
        Map<String, String> environment = Map.of("MQTT_ADMIN_URL", "127.0.0.1:9090", "MQTT_ADMIN_TOKEN", "x");

        assertThatThrownBy(() -> Ctl.of(environment, new PrintStream(out), new PrintStream(messages), question -> true))
                .hasMessage("MQTT_ADMIN_URL: 127.0.0.1:9090 (expected: such as http://127.0.0.1:9090)");
    }

    @Test
    void createsATokenWithOptionsInTheBody() {
        assertThat(run("tokens", "create", "app", "--role", "publisher", "-o", "json"))
                .isZero();
        assertThat(printed()).contains("\"role\":\"publisher\"", "\"token\":");
    }
}
