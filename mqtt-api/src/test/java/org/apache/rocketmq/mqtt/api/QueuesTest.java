// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.api.FakeNamedQueues.boundTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;

/** AMQP queues in the API and in mqttctl. */
final class QueuesTest extends TwoGateways {

    private static final String NAME = "erp/orders #1+";
    private static final String SESSION = QueueIds.sessionOf(NAME).value();

    private JsonObject firstQueue() throws Exception {
        return one.get("/queues", "QueuePage").getAsJsonArray("items").get(0).getAsJsonObject();
    }

    private void consumeAtTwo() {
        directory.connect(SESSION, "two", two.queues.declare(NAME, boundTo("a/#")));
        two.system.groups = List.of(new LocalSubscriptions.Group(SESSION, 2, 5, FakeSystem.exactly(300), 60_000, 5, 1));
    }

    private String ctl(int exitCode, String... line) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        int code = new Ctl("http://127.0.0.1:" + one.address().getPort(), TestGateway.ADMIN, out, out, question -> true)
                .run(List.of(line));
        assertThat(code).as(printed.toString(UTF_8)).isEqualTo(exitCode);
        return printed.toString(UTF_8);
    }

    @Test
    void countsAnUnusedQueueWithoutUsingIt() throws Exception {
        directory.store(QueueIds.PREFIX + "asked-for", SessionState.EMPTY);
        one.queues.declare(
                NAME,
                boundTo("a/#", "b/#")
                        .following(List.of(Binding.of(new TopicFilter("a/#"))), new StartPoint(Map.of("b", 6L))));

        assertThat(firstQueue().toString())
                .contains(
                        NAME,
                        "\"bindings\":[\"a/#\"]",
                        "\"consumers\":0,\"waiting\":8,\"waitingBound\":\"at_most\",\"unacknowledged\":0");
        assertThat(ctl(0, "queues", "show", NAME)).contains("messageTtlMillis: 60000");
        assertThat(one.queues.calls).isEmpty();
    }

    @Test
    void showsTheArgumentsOfAQueue() throws Exception {
        QueuePolicy policy = new QueuePolicy(
                new QueuePolicy.Target("retry", null, null), true, 5, QueuePolicy.UNLIMITED, 3, 0, true);
        one.queues.declare(
                NAME,
                new QueueDefinition(
                        new QueueSettings(true, false, "", 0, 0, policy), List.of(new TopicFilter("a/#")), List.of()));

        assertThat(firstQueue().toString())
                .contains(
                        "\"messageTtlMillis\":0,\"maxLength\":5,\"deadLetterExchange\":\"retry\",\"deliveryLimit\":3,\"hasSingleActiveConsumer\":true");
    }

    @Test
    void showsTheConsumersOfAnotherGateway() throws Exception {
        consumeAtTwo();
        two.clients.connectWithAmqp("amqp-1");

        assertThat(one.get("/queues/-?name=" + URLEncoder.encode(NAME, UTF_8), "QueueDetails")
                        .toString())
                .contains("\"consumers\":2,\"waiting\":300,\"waitingBound\":\"exact\",\"unacknowledged\":5", "amqp-1");
        assertThat(one.get("/messages/a.1/deliveries?client=amqp-1", "Delivery").toString())
                .contains("unknown", "AMQP queue");
        assertThat(ctl(0, "status")).contains("AMQP queues that fall behind");
    }

    @Test
    void figuresAreAbsentIfTheGatewayDoesNotAnswer() throws Exception {
        consumeAtTwo();
        cluster.cut("one", "two");

        assertThat(firstQueue().keySet()).contains("bindings").doesNotContain("consumers", "waiting", "unacknowledged");
    }

    @Test
    void mqttctlRedeliversPurgesAndDeletes() {
        one.queues.declare(NAME, boundTo("a/#"));

        assertThat(ctl(0, "queues", "list")).contains(NAME, "a/#");
        assertThat(ctl(0, "queues", "deadletters", NAME)).contains("retry.9");
        assertThat(ctl(0, "queues", "redeliver", NAME, "retry.9")).contains("messages: 1");
        assertThat(ctl(0, "queues", "purge", NAME)).contains("messages: 300");
        assertThat(ctl(0, "queues", "delete", NAME)).contains(NAME);
        for (String command : List.of("show", "purge", "delete", "deadletters")) {
            assertThat(ctl(4, "queues", command, NAME)).contains("one of /queues");
        }
        assertThat(one.redelivered).containsExactly(SESSION + " a/9");
        assertThat(one.queues.calls).containsExactly("purge " + NAME, "delete " + NAME);
    }

    @Test
    void aQueueIsNeitherAGroupNorAClient() throws Exception {
        consumeAtTwo();
        String id = URLEncoder.encode(SESSION, UTF_8);

        for (String list : List.of("/groups", "/clients?prefix=$share/", "/clients?id=" + id, "/top/behind")) {
            assertThat(one.send("GET", list, "").body()).as(list).contains("\"items\":[]");
        }
        for (String route : List.of(
                "GET /groups/-",
                "DELETE /groups/-",
                "PUT /groups/-/position",
                "GET /clients/-",
                "DELETE /clients/-",
                "DELETE /clients/-/connection",
                "PUT /clients/-/position",
                "PUT /clients/-/subscriptions",
                "GET /clients/-/diagnosis",
                "GET /clients/-/messages")) {
            String[] words = route.split(" ", 2);
            assertThat(one.send(words[0], words[1] + "?id=" + id, words[0].equals("PUT") ? "{\"to\":\"now\"}" : "")
                            .body())
                    .as(route)
                    .contains("400", "id: ");
        }
        assertThat(one.send("POST", "/clients/disconnect", "{\"prefix\":\"$share/\"}")
                        .body())
                .contains("\"matched\":0");
        assertThat(one.get("/messages/a.1/deliveries?client=" + id, "Delivery").toString())
                .contains("unknown", "AMQP queue");
    }

    @Test
    void queuesHavePagesAndDoNotFillThoseOfGroups() throws Exception {
        List.of("q1", "q2", "q3").forEach(name -> one.queues.declare(name, boundTo("a/#")));
        directory.store("$share/workers/a/#", SessionState.EMPTY);

        String next = one.get("/queues?limit=2", "QueuePage").get("next").getAsString();

        assertThat(one.get("/queues?after=" + next, "QueuePage").toString())
                .contains("q3")
                .doesNotContain("q2");
        assertThat(one.get("/groups?limit=1", "GroupPage").toString()).contains("$share/workers/a/#");
    }
}
