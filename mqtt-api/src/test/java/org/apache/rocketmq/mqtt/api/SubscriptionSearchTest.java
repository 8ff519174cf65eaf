// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SubscriptionSearchTest extends TwoGateways {

    private void absent(String id, String filter) {
        directory.store(
                id,
                new SessionState(Map.of(new TopicFilter(filter), Qos.AT_LEAST_ONCE), Map.of(), List.of(), Map.of()));
    }

    /** The items of each page. */
    private List<List<String>> pages(String query) throws Exception {
        List<List<String>> pages = new ArrayList<>();
        String after = "";
        while (after != null) {
            JsonObject page = one.get("/subscriptions?" + query + after, "SubscriptionPage");
            pages.add(page.getAsJsonArray("items").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .map(each -> each.get("client").getAsString() + " "
                            + each.get("filter").getAsString())
                    .toList());
            after = page.has("next") ? "&after=" + page.get("next").getAsString() : null;
        }
        return pages;
    }

    private List<String> found(String query) throws Exception {
        return pages(query).stream().flatMap(List::stream).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "fleet/1/gps, a fleet/#;b $share/g/fleet/+/gps;c $s/-1h/fleet/1/#",
        "+/2/#, a fleet/#;b $share/g/fleet/+/gps;d office/2",
        "$share/g/fleet/+/gps, b $share/g/fleet/+/gps",
        "$SYS/#, e $SYS/broker/uptime"
    })
    void findsWhoReceivesATopicOfTheFilter(String filter, String expected) throws Exception {
        List<String> all =
                List.of("fleet/#", "$share/g/fleet/+/gps", "$s/-1h/fleet/1/#", "office/2", "$SYS/broker/uptime");
        for (int i = 0; i < all.size(); i++) {
            String client = Character.toString('a' + i);
            (i % 2 == 0 ? one : two).system.subscribe(client, all.get(i));
            absent(client, all.get(i));
        }
        String query = "filter=" + URLEncoder.encode(filter, StandardCharsets.UTF_8);

        assertThat(found(query)).containsExactly(expected.split(";", -1));
        assertThat(found(query + "&state=away")).containsExactly(expected.split(";", -1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 7, 8})
    void pagesHaveEachSubscriptionOnce(int limit) throws Exception {
        one.system.subscribe("a", "1", "2", "3");
        one.system.subscribe("b", "1");
        two.system.subscribe("c", "1", "2");
        one.system.subscribe("d", "1");

        assertThat(found("limit=" + limit)).containsExactly("a 1", "a 2", "a 3", "b 1", "c 1", "c 2", "d 1");
        assertThat(found("prefix=c&limit=" + limit)).containsExactly("c 1", "c 2");
    }

    @Test
    void aRequestReadsOnlyARangeOfTheAbsentClients() throws Exception {
        for (int i = 1_000; i < 3_100; i++) {
            absent("car-" + i, "cmd/" + i);
        }
        absent("$share/g/cmd/#", "cmd/#");

        List<List<String>> pages = pages("state=away&filter=cmd/3050");

        assertThat(pages.get(0)).isEmpty();
        assertThat(pages.stream().flatMap(List::stream)).containsExactly("car-3050 cmd/3050");
        assertThat(found("state=away&prefix=car-10&limit=30")).hasSize(100).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"filter=a%23", "state=all"})
    void refusesAWrongQuestion(String query) throws Exception {
        assertThat(one.send("GET", "/subscriptions?" + query, "").statusCode()).isEqualTo(400);
    }
}
