// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.junit.jupiter.api.Test;

/** Two gateways. Each test asks the first one. */
final class TracesTest extends TwoGateways {

    private static final ClientId PUMP = new ClientId("pump");
    private static final ClientId VALVE = new ClientId("valve");

    private JsonObject send(String method, String path, String body, String schema) throws Exception {
        HttpResponse<String> response = one.send(method, "/traces" + path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    private static List<String> steps(JsonObject page) {
        List<String> steps = new ArrayList<>();
        for (JsonElement each : page.getAsJsonArray("items")) {
            JsonObject step = each.getAsJsonObject();
            steps.add(step.get("gateway").getAsString() + " "
                    + step.get("kind").getAsString()
                    + (step.has("topic") ? " " + step.get("topic").getAsString() : ""));
        }
        return steps;
    }

    private static TraceStep sent(ClientId client, String topic, int packetId) {
        return TraceStep.ofPublish(Kind.SENT, client, new TopicName(topic), Qos.AT_LEAST_ONCE, packetId);
    }

    @Test
    void recordsAClientAtAllGateways() throws Exception {
        assertThat(two.traces.isActive()).isFalse();
        send("PUT", "/t", "{\"client\":\"pump\"}", "StartedTrace");
        assertThat(two.traces.isActive()).isTrue();

        two.traces.add(sent(PUMP, "a/1", 7));
        two.traces.add(sent(VALVE, "a/1", 8));
        two.traces.add(TraceStep.ofAcknowledgement(PUMP, 7));

        assertThat(steps(send("GET", "/t", "", "StepPage"))).containsExactly("two acknowledged a/1", "two sent a/1");
        JsonObject trace =
                send("GET", "", "", "TracePage").getAsJsonArray("items").get(0).getAsJsonObject();
        assertThat(trace.get("steps").getAsInt()).isEqualTo(2);

        send("DELETE", "/t", "", "DeletedTrace");
        assertThat(two.traces.isActive()).isFalse();
        assertThat(one.send("GET", "/traces/t", "").statusCode()).isEqualTo(404);
    }

    @Test
    void recordsTheTopicsOfAFilter() throws Exception {
        send("PUT", "/t", "{\"filter\":\"a/1\"}", "StartedTrace");

        one.traces.add(TraceStep.of(Kind.SUBSCRIBED, PUMP, "$share/g/a/+", Qos.AT_LEAST_ONCE, ""));
        one.traces.add(TraceStep.of(Kind.SUBSCRIBED, PUMP, "b/+", Qos.AT_LEAST_ONCE, ""));
        one.traces.add(TraceStep.of(Kind.CONNECTED, PUMP, ""));
        one.traces.add(sent(PUMP, "a/1", 7));
        one.traces.add(sent(PUMP, "a/2", 8));
        one.traces.add(sent(PUMP, "$share/g/", 9));
        one.traces.add(sent(PUMP, "$queue/", 9));
        one.traces.add(TraceStep.ofAcknowledgement(PUMP, 8));
        one.traces.add(TraceStep.ofAcknowledgement(PUMP, 7));

        assertThat(steps(send("GET", "/t", "", "StepPage")))
                .containsExactly("one acknowledged a/1", "one sent a/1", "one subscribed $share/g/a/+");
    }

    @Test
    void recordsTheTopicsOfASharedSubscription() throws Exception {
        send("PUT", "/t", "{\"filter\":\"$share/g/a/+\"}", "StartedTrace");
        one.traces.add(sent(PUMP, "a/1", 7));
        assertThat(steps(send("GET", "/t", "", "StepPage"))).containsExactly("one sent a/1");
    }

    @Test
    void namesGatewaysThatDoNotKnowTheTrace() throws Exception {
        send("PUT", "/t", "{\"client\":\"pump\"}", "StartedTrace");
        two.traces.delete("t"); // as after a restart

        JsonObject page = send("GET", "/t", "", "StepPage");

        assertThat(page.getAsJsonArray("unreached"))
                .singleElement()
                .extracting(gateway -> gateway.getAsJsonObject().get("gateway").getAsString())
                .isEqualTo("two");
    }

    @Test
    void keepsTheLatestSteps() throws Exception {
        send("PUT", "/t", "{\"client\":\"pump\"}", "StartedTrace");
        for (int i = 0; i < 5_003; i++) {
            one.traces.add(sent(PUMP, "a/" + i, 0));
        }

        JsonObject first = send("GET", "/t?limit=2", "", "StepPage");
        assertThat(first.getAsJsonObject("trace").get("dropped").getAsInt()).isEqualTo(3);
        assertThat(steps(first)).containsExactly("one sent a/5002", "one sent a/5001");

        String next = "/t?limit=1&after=" + first.get("next").getAsString();
        assertThat(steps(send("GET", next, "", "StepPage"))).containsExactly("one sent a/5000");
    }

    @Test
    void refusesWhatCannotBeTraced() throws Exception {
        assertThat(one.send("PUT", "/traces/t", "{}").body()).contains("client and filter: both or neither");
        assertThat(one.send("PUT", "/traces/a%20b", "{\"client\":\"c\"}").body())
                .contains("name: a b (expected:");
        assertThat(one.send("PUT", "/traces/t", "{\"filter\":\"a#\"}").body()).contains("filter: # at index 1");
        String late = Instant.now().plusSeconds(50_000).toString();
        assertThat(one.send("PUT", "/traces/t", "{\"client\":\"c\",\"until\":\"" + late + "\"}")
                        .body())
                .contains("until: " + late + " (expected: a time in the next 12 hours)");
        assertThat(one.send("PUT", "/traces/t", "{\"client\":\"c\",\"until\":\"2020-01-01T00:00:00Z\"}")
                        .body())
                .contains("until: 2020-01-01T00:00:00Z (expected: a time in the next 12 hours)");
        for (int i = 0; i < 10; i++) {
            send("PUT", "/t" + i, "{\"client\":\"c\"}", "StartedTrace");
        }
        assertThat(one.send("PUT", "/traces/t", "{\"client\":\"c\"}").body()).contains("10 traces are running");
    }
}
