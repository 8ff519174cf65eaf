// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console in Chromium, with the API behind it. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleTest {

    private static final String HOSTILE = "<img src=x onerror=document.title='run'>";

    private final FakeDirectory directory = new FakeDirectory();
    private TestGateway gateway;
    private Browser browser;
    private String url;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        gateway = new TestGateway(new InMemoryCluster().join("one"), directory, folder);
        gateway.clients.connect("pump/1", "pumps");
        gateway.clients.connect("pump/2", "pumps");
        gateway.clients.connect(HOSTILE, "pumps");
        gateway.queues.declare("billing", FakeNamedQueues.boundTo("meters/#"));
        browser = new Browser(folder.resolve("profile"), "en");
        url = "http://127.0.0.1:" + gateway.address().getPort() + "/console/";
        browser.open(url);
        browser.type("[name=token]", "wrong");
        browser.click("button", "Sign in");
        browser.await("[role=status]", "does not know this token");
        browser.type("[name=token]", TestGateway.ADMIN);
        browser.click("button", "Sign in");
        browser.await("header", "adminToken");
    }

    @AfterAll
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (gateway != null) {
            gateway.close();
        }
    }

    private void show(String hash) throws Exception {
        browser.show(hash);
    }

    @Test
    void findsClientsWhileTheUserTypes() throws Exception {
        show("#/overview");
        browser.type("[type=search]", "pump/");

        browser.await("td a", "pump/1");
        browser.click("td a", "pump/2");
        browser.await("h1", "pump/2");
        browser.await("dd", "192.0.2.1");
    }

    @Test
    void showsNothingOfTheFormerClientOnThePageOfAnother() throws Exception {
        show("#/client?id=pump%2F1");
        browser.await("dd", "192.0.2.1");

        show("#/client?id=unknown");

        browser.await("[role=status]", "unknown");
        assertThat(browser.run("return document.querySelectorAll('main dd, main .actions').length")
                        .getAsInt())
                .isZero();
    }

    @Test
    void addsATenantAndWorksWithinIt() throws Exception {
        show("#/tenants");
        browser.type("main [name=name]", "acme");
        browser.click("button", "Save tenant");
        browser.click("td button", "Suspend");
        browser.click("dialog button", "Suspend");
        browser.click("td button", "Resume");
        browser.await("td", "active");
        gateway.clients.connect("$tenant:acme/valve", "$tenant:acme/anna");
        try {
            browser.click("td button", "Open");
            browser.await("h1", "Tenant acme");
            show("#/clients");

            assertThat(browser.run("return document.querySelector('main').textContent")
                            .getAsString())
                    .contains("valve", "anna")
                    .doesNotContain("pump", "$tenant:");
            assertThat(browser.run("return document.querySelector('.rail nav').textContent")
                            .getAsString())
                    .contains("Users")
                    .doesNotContain("Cluster", "Tenants", "Configuration");
        } finally {
            var _ = gateway.clients.forget(new ClientId("$tenant:acme/valve"));
            browser.run("sessionStorage.clear()");
            browser.open(url);
            browser.await("h1", "Overview");
        }
    }

    @Test
    void leadsToATopicAtOnce() throws Exception {
        show("#/overview");
        browser.type("[type=search]", "plant/4/limits\uE007");

        browser.await("h2", "Retained message of plant/4/limits");
    }

    @Test
    void disconnectsAClient() throws Exception {
        gateway.clients.connect("valve", "valves");
        show("#/client?id=valve");
        browser.click("button", "Disconnect…");
        browser.type("dialog [name=reason]", "firmware");
        browser.click("dialog button", "Disconnect");

        browser.await(".notice", "valve was disconnected");
        assertThat(gateway.clients.publishedWill("valve")).contains(true);
        show("#/audit");
        browser.await("td", "firmware");
    }

    @Test
    void asksBeforeItDeletesASession() throws Exception {
        gateway.clients.connect("old", "valves");
        show("#/client?id=old");
        browser.click("button", "Delete session");
        browser.click("dialog button", "Cancel");
        assertThat(gateway.clients.count()).isEqualTo(4);

        browser.click("button", "Delete session");
        browser.click("dialog button", "Delete session");

        browser.await(".notice", "The session of old is deleted");
        assertThat(gateway.clients.count()).isEqualTo(3);
    }

    @Test
    void deliversADeadLetterAgain() throws Exception {
        show("#/client?id=pump%2F1");
        browser.click("td button", "Deliver again");

        browser.await(".notice", "1 message is stored for the client again");
        assertThat(gateway.redelivered).containsExactly("pump/1 a/9");
    }

    @Test
    void saysThatMessagesExpiredWhileAClientWasAway() throws Exception {
        MessagesExpired expired = new MessagesExpired(new TopicFilter("old/#"), "b", 17);
        gateway.history
                .before(ClientEvents.UNUSED)
                .messagesExpired(new ClientEvent(new ClientId("sleeper"), 1, 1, System.currentTimeMillis(), expired));
        show("#/client?id=sleeper");

        browser.await("main", "RocketMQ deleted 17 messages while the device was away.");
        browser.await("td", "17 old/#");
    }

    @Test
    void tracesAClient() throws Exception {
        show("#/client?id=pump%2F2");
        browser.click("main a", "Trace…");
        browser.click("button", "Start");

        browser.await("h1", "Trace pump-2");
        gateway.traces.add(TraceStep.of(TraceStep.Kind.CONNECTED, new ClientId("pump/2"), "from 192.0.2.1"));
        browser.await("td", "from 192.0.2.1");
    }

    @Test
    void deletesARetainedMessageAndStoresItAgain() throws Exception {
        String path = "/retained/message?topic=plant%2F1";
        gateway.send("PUT", path, "{\"topic\":\"plant/1\",\"qos\":1,\"payload\":\"on\",\"payloadBytes\":2}");
        show("#/retained?filter=plant%2F%2B");
        browser.click("td button", "Delete");

        browser.await(".notice", "Deleted the retained message of plant/1");
        assertThat(gateway.send("GET", path, "").statusCode()).isEqualTo(404);

        browser.click(".notice button", "Undo");

        browser.await(".notice", "Undone");
        assertThat(gateway.send("GET", path, "").body()).contains("\"payload\":\"on\"");
    }

    @Test
    void receivesWhatItPublishes() throws Exception {
        show("#/publish");
        browser.type("[name=filter]", "plant/#");
        browser.click("button", "Subscribe");
        browser.await("p", "Receives plant/#");
        browser.type("[name=topic]", "plant/1");
        browser.type("[name=payload]", HOSTILE);
        browser.click("button", "Publish");

        browser.await("td code", HOSTILE);
        browser.click(".notice button", "Close");
        browser.click("button", "Stop");
        browser.await("p", "The subscription to plant/# has ended");
    }

    @Test
    void showsAnOwnStoreInPlaceOfTheBrokers() throws Exception {
        gateway.system.store = new SystemSource.OwnStore("org.example.OurStore", "disk is full");
        try {
            show("#/clients");
            show("#/overview");
            browser.await("main a", "Store");
            show("#/cluster");
            browser.await("code", "org.example.OurStore");
            browser.await(".state.error", "disk is full");
        } finally {
            gateway.system.store = null;
        }
    }

    @Test
    void drainsAGateway() throws Exception {
        show("#/cluster");
        browser.click("button", "Drain…");
        browser.await("dialog", "No other gateway is ready");
        browser.click("dialog button", "Drain");

        browser.await("td", "Draining");
        browser.click("button", "Accept clients again");
        browser.await("td", "Ready");
    }

    @Test
    void showsEachProblemOnceBelowATranslatedTitle() throws Exception {
        gateway.problems = List.of("broker=a is slow", "broker=b is slow");
        try {
            show("#/clients");
            show("#/overview");
            browser.await("[role=status]", "broker=b is slow");

            assertThat(browser.run("return document.querySelector('main').textContent")
                            .getAsString())
                    .containsOnlyOnce("A broker of RocketMQ needs attention.")
                    .containsOnlyOnce("broker=a is slow")
                    .containsOnlyOnce("broker=b is slow");
        } finally {
            gateway.problems = List.of();
        }
    }

    @ParameterizedTest
    @CsvSource({"zh-CN, Broker a 的磁盘已满, 请清理或扩容磁盘", "en, Broker a has a full disk, add space"})
    void namesTheCauseAndTheRemedyOfABrokersProblem(String language, String cause, String remedy) throws Exception {
        gateway.problems = List.of("full: add space", "of a later release");
        gateway.brokerProblems = List.of(
                new GatewayReport.BrokerProblem("a", "disk_full", "full: add space"),
                new GatewayReport.BrokerProblem("b", "unheard_of", "of a later release"));
        try {
            browser.run("localStorage.setItem('mqtt.language', arguments[0])", language);
            browser.open(url + "?" + language);
            show("#/overview");

            browser.await("[role=status] strong", cause);
            assertThat(browser.run("return document.querySelector('main').textContent")
                            .getAsString())
                    .containsOnlyOnce(remedy)
                    .contains("of a later release")
                    .doesNotContain("unheard_of");
        } finally {
            gateway.problems = List.of();
            gateway.brokerProblems = List.of();
            browser.run("localStorage.removeItem('mqtt.language')");
            browser.open(url);
        }
    }

    @Test
    void showsIdsAsText() throws Exception {
        show("#/clients");
        browser.await("td a", HOSTILE);

        assertThat(browser.run("return document.querySelectorAll('main img').length")
                        .getAsInt())
                .isZero();
    }

    @Test
    void tellsWhyAClientWithoutASessionIsGone() throws Exception {
        gateway.history
                .before(ClientEvents.UNUSED)
                .denied(new Person(new ClientId("meter"), "", "192.0.2.7"), "publish", "plant/7", Qos.AT_LEAST_ONCE);
        show("#/client?id=meter");

        browser.await("[role=status]", "The ACL denied: Publish to plant/7");
    }

    @Test
    void listsDevicesThatReconnectConstantlyButNotThoseThatLeaveProperly() throws Exception {
        gateway.reportConnections("sensor", 6, "disconnect");
        gateway.reportConnections("lost", 5, "keep_alive");

        show("#/overview");
        browser.await(".attention a", "lost");
        assertThat(browser.run("return document.querySelector('main').textContent")
                        .getAsString())
                .contains("5 connections in 10 minutes")
                .doesNotContain("sensor");
        show("#/client?id=lost");
        browser.await("[role=status]", "It connected at least 5 times in 10 minutes");
        show("#/client?id=sensor");
        browser.await("[role=status]", "Not connected for");
        assertThat(browser.run("return document.querySelector('main [role=status]').textContent")
                        .getAsString())
                .doesNotContain("10 minutes");
        show("#/trouble?list=reconnects");
        browser.await("td a", "sensor");
    }

    @Test
    void explainsSubscriptionsWithoutAConnectedClient() throws Exception {
        gateway.send("POST", "/subscriptions?filter=valves/%23", "");
        show("#/topics?topic=valves%2F1");
        browser.await("main p", "Its subscribers are absent, have just left, or use the API");
    }

    @Test
    void showsAMessageWithoutAPublisher() throws Exception {
        show("#/message?id=a.1");
        browser.await("dd", "Backend service or API");
    }

    @Test
    void leadsFromTheOverviewToAWrongPassword() throws Exception {
        gateway.refusals.add(new RefusedConnection("boiler", "192.0.2.7", RefusalReason.WRONG_PASSWORD, ""));

        show("#/clients");
        show("#/overview");
        browser.click(".attention a", "boiler");

        browser.await("[role=status]", "from 192.0.2.7: Wrong password");
    }

    @Test
    void sortsClientsByTheirBacklogsAndNamesBounds() throws Exception {
        gateway.system.unread.put("pump/1", Unread.of(new Count(1_500, Count.OPEN)));
        try {
            show("#/clients?sort=behind");

            browser.await("td", "at least 1,500");
            browser.await("p", "Compared: the connected clients and");
        } finally {
            gateway.system.unread.clear();
        }
    }

    @Test
    void leadsFromTheOverviewToAGroupThatFallsBehind() throws Exception {
        String id = "$share/workers/a/#";
        directory.connect(id, "one", true);
        gateway.system.groups =
                List.of(new LocalSubscriptions.Group(id, 1, 32, FakeSystem.exactly(584), 264_000, 5, 0.5));

        show("#/clients");
        show("#/overview");
        browser.click(".attention a", id);

        browser.await("[role=status]", "falls behind: 616 messages wait");
        browser.await("td a", "pump/1");
    }

    @Test
    void leadsFromTheOverviewToAQueueAndPurgesAndDeletesIt() throws Exception {
        String name = "erp/orders#1";
        String session = QueueIds.sessionOf(name).value();
        gateway.queues.declare(name, FakeNamedQueues.boundTo("orders/+/new"));
        gateway.system.groups = List.of(new LocalSubscriptions.Group(session, 2, 5, FakeSystem.exactly(300), 0, 5, 1));
        show("#/queues");
        browser.await("td", "orders/+/new");
        show("#/overview");
        browser.click(".attention a", name);
        browser.await("[role=status]", "Falls behind");
        browser.await("dd", "300");
        browser.await("td a", "pump/1");
        browser.await("td button", "Deliver again");

        confirm("Purge…", "Purge queue", name + " is purged");
        show("#/clients");
        show("#/client?id=" + URLEncoder.encode(session, StandardCharsets.UTF_8));
        confirm("Delete…", "Delete queue", name + " is deleted");

        browser.await("h1", "AMQP queues");
        assertThat(gateway.queues.calls).containsSubsequence("purge " + name, "delete " + name);
    }

    private void confirm(String button, String action, String notice) throws Exception {
        browser.click("main button", button);
        browser.click("dialog button", action);
        browser.await(".notice", notice);
        browser.click(".notice button", "Close");
    }

    @Test
    void offersNothingOfMqttForAnAmqpConnection() throws Exception {
        gateway.clients.connectWithAmqp("amqp-1");
        show("#/client?id=amqp-1");
        String shown =
                browser.run("return document.querySelector('main').textContent").getAsString();

        confirm("Disconnect…", "Disconnect", "amqp-1 was disconnected");

        assertThat(shown).contains("AMQP 0-9-1").doesNotContain("MQTT", "Add subscription", "Send a message");
    }

    @Test
    void addsAndDeletesAForward() throws Exception {
        show("#/forwards");
        browser.click("summary", "Add a forward");
        browser.type("[name=name]", "erp");
        browser.type("[name=url]", url + "events");
        browser.type("[name=filters]", "orders/#\nreturns/#");
        browser.click("button", "Save");
        browser.await(".notice", "erp is saved and runs");
        browser.click("td a", "erp");
        browser.await("dd", "returns/#");
        assertThat(gateway.send("GET", "/forwards/erp", "").body())
                .contains("[\"orders/#\",\"returns/#\"]", "\"mode\":\"binary\"");
        browser.click("button", "Send a test message");
        browser.await(".verdict", "accepted the test message with status 200");
        browser.await("pre", "orders/test {\"test\":true}");

        confirm("Delete…", "Delete forward", "erp is deleted");

        assertThat(gateway.send("GET", "/forwards/erp", "").statusCode()).isEqualTo(404);
    }

    @Test
    void asksBeforeAChangeOfAForwardDropsMessages() throws Exception {
        DeviceRoutesTest.addForwardWithBacklog(gateway, directory);
        show("#/forward?name=f");
        browser.click("summary", "Change this forward");
        browser.run("document.querySelector('[name=filters]').value = 'b'");
        browser.click("button", "Save");
        browser.await("dialog", "This change drops at most 4 of the waiting messages");
        browser.click("dialog button", "Cancel");
        assertThat(gateway.send("GET", "/forwards/f", "").body()).contains("[\"a\"]");

        confirm("Save", "Save and drop them", "f is saved");

        assertThat(gateway.send("DELETE", "/forwards/f", "").body()).contains("[\"b\"]");
        directory.forget(Forward.sessionOf("f"));
    }

    @Test
    void addsAndChangesABridge() throws Exception {
        show("#/bridges");
        browser.click("summary", "Add a bridge");
        browser.type(".bridge [name=name]", "old");
        browser.type(".bridge [name=url]", "mqtt://127.0.0.1:1");
        browser.type(".bridge [name=inbound]", "plant/#");
        browser.type(".bridge [name=password]", "hidden");
        browser.click(".bridge button", "Save");
        browser.await(".notice", "old is saved");
        browser.await("td", "mqtt://127.0.0.1:1");
        show("#/forwards");
        browser.await("main", "No forwards");
        show("#/forward?name=old");
        browser.await("[aria-current]", "Bridges");
        browser.await("dd", "In: plant/#");
        browser.await("dd", "<b>connection</b> refused");

        browser.click("summary", "Change this bridge");
        browser.type("[name=filters]", "alarms/#");
        browser.click("button", "Save");
        browser.await("dd", "Out: alarms/#");

        assertThat(gateway.send("DELETE", "/forwards/old", "").body())
                .contains("\"inbound\":[\"plant/#\"]", "\"hasPassword\":true");
    }

    @Test
    void cancelsADelayedMessage() throws Exception {
        gateway.send("POST", "/publish?topic=plant/9&delaySeconds=3600", "later");
        show("#/pending");
        browser.await("td", "later");

        confirm("Cancel…", "Delete message", "plant/9 is cancelled");

        assertThat(gateway.send("GET", "/delayed", "").body()).doesNotContain("plant/9");
    }

    @Test
    void showsHowFarReplaysAre() throws Exception {
        gateway.devices.replays.all = List.of(
                new Replays.Status(new ClientId("pump/1"), new TopicFilter("old/#"), false, 42, 1_000, null),
                new Replays.Status(new ClientId("pump/2"), new TopicFilter("new/#"), true, 7, 2_000, null));
        show("#/pending");
        browser.click(".tabs a", "Replays");
        browser.await("td", "old/#");

        assertThat(browser.run("return document.querySelector('tbody').textContent")
                        .getAsString())
                .containsSubsequence("pump/1", "old/#", "Reads old messages", "42")
                .containsSubsequence("pump/2", "new/#", "Has caught up");
    }

    @Test
    void drawsChartsAndNamesRestarts() throws Exception {
        gateway.api.recordFigures().toCompletableFuture().join();

        show("#/overview?period=day");

        browser.await("time-chart canvas", "");
        browser.await(".rows p", "Gateway one started.");
    }

    @Test
    void leadsFromTheTreeToAMessageAndItsDelivery() throws Exception {
        gateway.topics.add(FakeArchive.MESSAGE.topic(), null);
        gateway.search.add("a.1", FakeArchive.MESSAGE, 1_000);

        show("#/topics?topic=a");
        browser.click(".tree a[href$='a%2F1']", "1");
        browser.click("button", "Hex");
        browser.await("td code", "73 65 63 72 65 74");
        browser.click("td a", "Why?");
        browser.click("main a.button", "pump/1");

        browser.await("[role=status] a", "pump/1");
    }

    @Test
    void showsWhoLosesARightBeforeItSavesRules() throws Exception {
        show("#/rules");
        browser.click("button", "Edit the stored rules");
        previewRules("permit", "line 1");
        previewRules("allow both", "would lose a right: 0 of");
        previewRules("deny both topic=a/#", "would lose a right");
        browser.await(".editor td", HOSTILE);
        browser.await(".editor td", "Subscribe to a/#");
        assertThat(gateway.send("GET", "/rules/stored", "").body()).doesNotContain("deny both topic=a/#");

        saveRules("The rules are saved");
        assertThat(gateway.send("GET", "/rules/stored", "").body()).contains("deny both topic=a/#");
    }

    @Test
    void keepsTheDraftAndTheRulesOfAnotherOperator() throws Exception {
        show("#/rules");
        browser.click("button", "Edit the stored rules");
        previewRules("allow both user=mine", "would lose a right");
        gateway.send("PUT", "/rules/stored", "{\"text\":\"allow both user=other\"}");

        saveRules("changed meanwhile");
        assertThat(browser.run("return document.querySelector('[name=rules]').value")
                        .getAsString())
                .endsWith("mine");
        assertThat(gateway.send("GET", "/rules/stored", "").body()).contains("user=other");
        browser.click("button", "Discard the draft");
    }

    @Test
    void savingShowsTheEffectFirstAndStopsAtAMistake() throws Exception {
        show("#/rules");
        browser.click("button", "Edit the stored rules");
        browser.type("[name=rules]", "permit");
        browser.click("button", "Save the rules");
        browser.await(".editor [role=status]", "line 1");

        browser.type("[name=rules]", "allow both user=unseen");
        browser.click("button", "Save the rules");
        browser.await("dialog", "would lose a right");
        browser.click("dialog button", "Save the rules");
        browser.click(".notice button", "Close");

        assertThat(gateway.send("GET", "/rules/stored", "").body()).contains("user=unseen");
    }

    private void previewRules(String text, String expected) throws Exception {
        browser.type("[name=rules]", text);
        browser.click("button", "Show the effect");
        browser.await(".editor [role=status]", expected);
    }

    private void saveRules(String expected) throws Exception {
        browser.click("button", "Save the rules");
        browser.click("dialog button", "Save the rules");
        browser.await(".notice", expected);
        browser.click(".notice button", "");
    }

    @Test
    void namesTheRuleThatDecides() throws Exception {
        show("#/rules");
        browser.type("[name=client]", "pump/1");
        browser.type("[name=topic]", "office/1");
        browser.click("button", "Check");

        browser.await("[role=status]", "Line 4 decides");
        browser.await("mark", "deny both");
    }

    @Test
    void addsAndRemovesAUser() throws Exception {
        show("#/users");
        browser.type("[name=name]", "alice");
        browser.type("[name=password]", "secret");
        browser.click("button", "Add");
        browser.await("td a", "alice");
        browser.click("td button", "Remove");
        browser.click("dialog button", "Remove");
        browser.await(".notice", "alice is removed");
        browser.click(".notice button", "Close");

        assertThat(gateway.access.hashes).isEmpty();
    }

    @Test
    void namesUnknownClients() throws Exception {
        show("#/client?id=nobody");
        browser.await("[role=status]", "nobody");
    }

    @ParameterizedTest
    @CsvSource({"390, light, en", "390, dark, zh-CN", "1280, light, zh-CN", "1680, dark, en"})
    void isReadable(int width, String theme, String language) throws Exception {
        browser.resize(width, 900);
        browser.run(
                "localStorage.setItem('mqtt.theme', arguments[0]); localStorage.setItem('mqtt.language', arguments[1])",
                theme,
                language);
        browser.open(url + "?" + width + theme);
        for (String view : new String[] {
            "overview",
            "clients",
            "client?id=pump%2F1",
            "topics",
            "topics?topic=a%2F%23",
            "subscriptions",
            "retained",
            "connect",
            "manual?page=guides%2Fauthorization",
            "traces",
            "publish",
            "tokens",
            "operators",
            "password",
            "audit",
            "cluster",
            "groups",
            "queues",
            "queue?name=billing",
            "forwards",
            "bridges",
            "pending",
            "rules?client=x&topic=y",
            "users",
            "quotas",
            "setup",
            "topics?topic=a%2F1",
            "messages?client=pump%2F1"
        }) {
            show("#/" + view);
            JsonElement faults =
                    browser.run(Files.readString(Path.of("src/test/resources/readable.js"), StandardCharsets.UTF_8));
            assertThat(faults.getAsJsonArray()).as(view).isEmpty();
        }
        browser.run("localStorage.removeItem('mqtt.theme'); localStorage.removeItem('mqtt.language')");
        browser.resize(1280, 900);
        browser.open(url);
    }
}
