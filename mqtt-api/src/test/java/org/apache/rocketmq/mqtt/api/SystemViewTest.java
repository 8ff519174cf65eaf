// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.cluster.FakeFrontLinks;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions.Group;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.junit.jupiter.api.Test;

/** The cluster, its charts, refused clients and shared groups, as two gateways answer together. */
final class SystemViewTest extends TwoGateways {

    private static final String GROUP = "$share/workers/a/#";
    private static final String GROUP_PATH = "/groups/%24share%2Fworkers%2Fa%2F%23";

    @Test
    void aBrokerThatOneGatewayCannotUseIsInTrouble() throws Exception {
        two.system.brokerState = "error";

        JsonObject cluster = one.get("/cluster", "Cluster");

        assertThat(cluster.getAsJsonArray("gateways")).hasSize(2);
        assertThat(cluster.getAsJsonArray("findings")).hasSize(1);
        assertThat(cluster.get("brokers").toString())
                .containsOnlyOnce("\"name\"")
                .contains("\"state\":\"error\"");
        assertThat(cluster.getAsJsonObject("webhook").get("accepted").getAsInt())
                .isEqualTo(6);
    }

    @Test
    void aLostFrontIsAProblemUntilItIsForgotten() throws Exception {
        FakeFrontLinks links = new FakeFrontLinks();
        two.api.fronts().follow(links);
        FrontProcess lost = new FrontProcess("host:1883", "2.0", 1_000);
        links.link(lost, 5);
        assertThat(one.get("/fronts", "FrontPage").toString()).contains("\"connections\":5", "[\"two\"]");
        assertThat(one.send("DELETE", "/fronts/host:1883", "").statusCode()).isEqualTo(409);

        links.unlink(lost);
        JsonObject overview = one.get("/overview", "Overview");
        assertThat(overview.get("verdict").getAsString()).isEqualTo("error");
        assertThat(overview.get("problems").toString()).contains("noFront", "mqttctl fronts forget host:1883");

        links.link(new FrontProcess("other", "2.0", 2_000), 0);
        assertThat(one.send("DELETE", "/fronts/host%3A1883", "").statusCode()).isEqualTo(200);
        assertThat(one.send("DELETE", "/fronts/host:1883", "").statusCode()).isEqualTo(404);
        assertThat(one.get("/overview", "Overview").get("verdict").getAsString())
                .isEqualTo("ok");
    }

    @Test
    void aGatewayShowsTheChartsThatAnotherHasRecorded() throws Exception {
        one.clients.connect("x", "u");
        two.clients.connect("y", "u");
        two.api.recordFigures().toCompletableFuture().join();

        for (String query : List.of("", "?period=hour", "?period=day", "?period=week")) {
            JsonObject chart = one.get("/charts" + query, "ChartPage");
            assertThat(chart.get("items").toString())
                    .contains("\"connections\":2.0", "\"backlog\":6.0", "\"storeMillis\":2.5");
            assertThat(chart.getAsJsonArray("marks")).hasSize(2);
        }
        assertThat(one.send("GET", "/charts?period=year", "").body()).contains("hour, day or week");
    }

    @Test
    void aRefusedClientAppearsUnderItsIdAndItsAddress() throws Exception {
        RefusedConnection wrong = new RefusedConnection("pump", "192.0.2.7", RefusalReason.WRONG_PASSWORD, "");
        List.of(one, two, two).forEach(gateway -> gateway.refusals.add(wrong));
        two.refusals.add(new RefusedConnection("", "198.51.100.1", RefusalReason.TLS_FAILED, "not TLS"));

        assertThat(one.get("/refusals", "RefusalPage").getAsJsonArray("items")).hasSize(2);
        assertThat(one.get("/refusals?address=198.51.100.0/24", "RefusalPage").toString())
                .contains("tls_failed")
                .doesNotContain("pump");
        assertThat(one.get("/clients/pump/events", "ClientEventPage").toString())
                .contains("\"kind\":\"refused\"", "\"count\":3");
        assertThat(one.get("/clients/pump/diagnosis", "FindingPage").getAsJsonArray("items"))
                .singleElement()
                .asString()
                .contains("It was refused 3 times", "192.0.2.7: Wrong password");
        assertThat(one.get("/clients/pump/diagnosis?language=zh-CN", "FindingPage")
                        .toString())
                .contains("密码错误");
        assertThat(one.send("GET", "/clients/nobody/diagnosis", "").statusCode())
                .isEqualTo(404);
    }

    @Test
    void aRefusalIsSolvedByALaterConnection() throws Exception {
        one.refusals.add(new RefusedConnection("pump", "192.0.2.7", RefusalReason.BANNED, ""));
        two.clients.connect("pump", "pumps", true, System.currentTimeMillis() + 60_000);

        assertThat(one.get("/clients/pump/diagnosis", "FindingPage").toString()).doesNotContain("refused");
    }

    @Test
    void theDiagnosisNamesTheRateThatSlowsAClient() throws Exception {
        two.clients.connect("pump", "pumps", true, System.currentTimeMillis());
        two.history.before(ClientEvents.UNUSED).slowed(new ClientId("pump"), "maxPublishesPerSecond");

        assertThat(one.get("/clients/pump/events", "ClientEventPage").toString())
                .contains("\"kind\":\"slowed\"");
        assertThat(one.get("/clients/pump/diagnosis", "FindingPage").toString())
                .contains("It publishes faster than maxPublishesPerSecond allows")
                .doesNotContain("Nothing is wrong");
    }

    @Test
    void aClientThatIsJustConnectingRaisesNoAlarm() throws Exception {
        directory.connect("flapping", "two", false);

        assertThat(one.get("/clients/flapping", "ClientDetails")
                        .get("isComplete")
                        .getAsBoolean())
                .isTrue();
        assertThat(one.get("/clients/flapping/diagnosis", "FindingPage").getAsJsonArray("items"))
                .first()
                .asString()
                .contains("connecting");
    }

    @Test
    void aGroupThatFallsBehindIsNamedEverywhere() throws Exception {
        directory.connect(GROUP, "two", true);
        two.clients.connect("worker", "workers");
        two.system.groups = List.of(new Group(GROUP, 1, 32, FakeSystem.exactly(584), 264_000, 5, 0.5));

        assertThat(one.get("/groups", "GroupPage").toString()).contains("\"behind\":616", "\"gateway\":\"two\"");
        assertThat(one.get("/top/behind", "TopPage")
                        .getAsJsonArray("items")
                        .get(0)
                        .toString())
                .contains(GROUP, "616", "isGroup");
        assertThat(one.get(GROUP_PATH.replace("share", "oshare"), "GroupDetails")
                        .toString())
                .contains("falls behind: 616 messages wait", "The oldest is 4 minutes old", "\"id\":\"worker\"");
        assertThat(one.get("/clients?prefix=%24share/", "ClientPage").getAsJsonArray("items"))
                .isEmpty();
    }

    @Test
    void aGroupWhoseGatewayDoesNotReportItIsNotCalledEmpty() throws Exception {
        directory.connect(GROUP, "two", true);

        assertThat(one.get(GROUP_PATH, "GroupDetails").toString())
                .contains("is not known: two")
                .doesNotContain("groupEmpty");
    }

    @Test
    void aDeletedGroupContinuesWithoutAGapForItsMembers() throws Exception {
        directory.connect(GROUP, "two", true);
        two.system.groups = List.of(new Group(GROUP, 1, 32, FakeSystem.exactly(584), 264_000, 5, 0.5));

        assertThat(one.send("DELETE", GROUP_PATH, "").statusCode()).isEqualTo(200);
        assertThat(two.clients.changed).containsExactly(GROUP);
        assertThat(one.send("GET", GROUP_PATH, "").statusCode()).isEqualTo(200);
    }

    @Test
    void aBusyGroupThatKeepsUpIsWell() throws Exception {
        directory.connect(GROUP, "two", true);
        two.system.groups = List.of(new Group(GROUP, 8, 250, FakeSystem.exactly(0), 20, 900, 900));

        assertThat(one.get(GROUP_PATH, "GroupDetails").toString()).contains("keeps up, with 8 members");
        assertThat(one.get("/top/behind", "TopPage").getAsJsonArray("items")).isEmpty();
    }

    @Test
    void aGroupWithoutMembersIsCountedMovedAndDeleted() throws Exception {
        TopicFilter filter = new TopicFilter("a/#");
        QueueName queue = one.messages.queueOf(filter);
        directory.store(
                GROUP,
                SessionState.EMPTY.after(List.of(new SessionChange.Subscribed(
                        filter, Qos.EXACTLY_ONCE, queue, new StartPoint(Map.of("b", 4L))))));

        assertThat(one.get(GROUP_PATH, "GroupDetails").toString()).contains("groupEmpty", "\"behind\":6");
        assertThat(one.send("PUT", GROUP_PATH + "/position", "{\"to\":\"now\"}").statusCode())
                .isEqualTo(200);
        assertThat(one.clients.moved).containsOnlyKeys(queue);
        assertThat(one.send("DELETE", GROUP_PATH, "").statusCode()).isEqualTo(200);
        assertThat(one.send("GET", GROUP_PATH, "").statusCode()).isEqualTo(404);
        assertThat(one.send("DELETE", "/groups/pump", "").body()).contains("expected: a shared subscription");
    }
}
