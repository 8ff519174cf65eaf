// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;

/** The list of clients by their waiting messages. The fake store tells only upper bounds. */
final class BacklogRankingTest extends TwoGateways {

    private static final TopicFilter FILTER = new TopicFilter("a/#");

    private void absent(String id, int waiting) {
        directory.store(
                id,
                new SessionState(
                        Map.of(FILTER, Qos.AT_LEAST_ONCE),
                        Map.of(one.messages.queueOf(FILTER), new StartPoint(Map.of("b", 10L - waiting))),
                        List.of(),
                        Map.of()));
    }

    private void fleet() {
        absent("boat-1", 2);
        absent("boat-2", 9);
        absent("boat-3", 0);
        one.clients.connect("car-1", "cars");
        two.clients.connect("car-2", "cars");
        two.clients.connect("car-3", "cars");
        two.system.unread.put("car-2", Unread.of(new Count(500, Count.OPEN)));
        two.system.unread.put("car-3", FakeSystem.exactly(0));
    }

    private List<String> ranked(String query) throws Exception {
        return one.get("/clients?sort=behind" + query, "ClientPage").getAsJsonArray("items").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(each -> each.get("id").getAsString() + " "
                        + each.get("behindBound").getAsString() + " " + each.get("behind"))
                .toList();
    }

    @Test
    void sumsWhatWaitsForAbsentClients() throws Exception {
        fleet();

        assertThat(one.get("/backlog/away", "AbsentBacklog").toString())
                .contains("\"behind\":11,", "\"behindBound\":\"at_most\"", "\"clients\":3,");
    }

    @Test
    void theSumIsALowerBoundIfThereAreMoreAbsentClientsThanAreCounted() throws Exception {
        for (int i = 0; i < 1_001; i++) {
            directory.store("boat-" + i, SessionState.EMPTY);
        }

        assertThat(one.get("/backlog/away", "AbsentBacklog").toString()).contains("\"behindBound\":\"at_least\"");
    }

    @Test
    void sortsConnectedAndAbsentClientsTogether() throws Exception {
        fleet();

        assertThat(ranked(""))
                .containsExactly("car-2 at_least 500", "boat-2 at_most 9", "car-1 exact 3", "boat-1 at_most 2");
        assertThat(ranked("&limit=1&state=away")).containsExactly("boat-2 at_most 9");
        assertThat(ranked("&prefix=car-1")).containsExactly("car-1 exact 3");
        assertThat(ranked("&gateway=two")).containsExactly("car-2 at_least 500");
        assertThat(one.get("/clients?sort=behind", "ClientPage").get("covers").toString())
                .isEqualTo("{\"connected\":true,\"away\":3,\"uncounted\":0,\"isComplete\":true}");
    }

    @Test
    void aLargeFleetIsComparedInRanges() throws Exception {
        IntStream.range(0, 10_020).forEach(i -> absent("boat-" + (100_000 + i), i == 10_010 ? 9 : 0));
        JsonObject page = one.get("/clients?sort=behind", "ClientPage");
        int compared = page.getAsJsonObject("covers").get("away").getAsInt();

        assertThat(compared).isBetween(1, 10_000);
        assertThat(page.getAsJsonObject("covers").get("isComplete").getAsBoolean())
                .isFalse();
        List<String> found = new ArrayList<>();
        while (page.has("next")) {
            page = one.get("/clients?sort=behind&after=" + page.get("next").getAsString(), "ClientPage");
            compared += page.getAsJsonObject("covers").get("away").getAsInt();
            page.getAsJsonArray("items")
                    .forEach(each -> found.add(each.getAsJsonObject().get("id").getAsString()));
        }
        assertThat(compared).isEqualTo(10_020);
        assertThat(found).containsExactly("boat-110010");
    }

    @Test
    void namesAGatewayThatDoesNotAnswer() throws Exception {
        fleet();
        cluster.cut("one", "two");

        assertThat(one.get("/clients?sort=behind", "ClientPage").toString())
                .contains("\"isComplete\":false", "\"unreached\":[{\"gateway\":\"two\"")
                .doesNotContain("car-2");
    }

    @Test
    void refusesWhatItCannotSort() throws Exception {
        assertThat(one.send("GET", "/clients?sort=age", "").body()).contains("400", "expected: id or behind");
        assertThat(one.send("GET", "/clients?sort=behind&user=cars", "").body())
                .contains("400", "expected: with prefix");
    }

    @Test
    void aLowerBoundIsNamedEverywhere() throws Exception {
        fleet();

        assertThat(one.get("/clients/car-2", "ClientDetails").toString())
                .contains("\"behind\":500,\"behindBound\":\"at_least\",\"isComplete\":false");
        assertThat(one.get("/top/behind", "TopPage").toString()).contains("\"value\":500,\"valueBound\":\"at_least\"");
        assertThat(ctl("clients", "show", "car-2"))
                .contains("behind: >=500", "500 messages wait for it. There may be more.");
        assertThat(ctl("clients", "list", "--sort", "behind"))
                .containsSubsequence(
                        "compared the connected clients and 3 absent clients", "car-2", ">=500", "boat-2", "<=9");
    }

    private String ctl(String... line) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        int code = new Ctl("http://127.0.0.1:" + one.address().getPort(), TestGateway.ADMIN, out, out, question -> true)
                .run(List.of(line));
        assertThat(code).as(printed.toString(UTF_8)).isZero();
        return printed.toString(UTF_8);
    }
}
