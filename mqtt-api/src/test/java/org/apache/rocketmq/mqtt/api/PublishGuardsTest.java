// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.net.http.HttpResponse;
import java.util.List;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All ways to publish pass the same checks, and no body takes more memory than its size suggests. */
final class PublishGuardsTest extends TwoGateways {

    private static final String RETAINED = "{\"qos\":1,\"payload\":\"x\",\"publisher\":\"another-device\"}";

    @BeforeEach
    void addOperator() {
        one.addToken(new Token("plant", Role.OPERATOR, Token.hashOf("operator"), null));
    }

    @ParameterizedTest
    @CsvSource({
        "office/1, 403",
        "$SYS/brokers/g/clients/x/connected, 403",
        "$SYS/broker/version, 403",
        "plant/1, 200",
        "plant/a/b/c/d/e/f, 400"
    })
    void eachWayGivesTheSameAnswer(String topic, int status) throws Exception {
        String json = "{\"topic\":\"" + topic + "\",\"retain\":true,\"payload\":\"x\"}";

        assertThat(one.send("POST", "/publish?topic=" + topic, "x", "operator").statusCode())
                .isEqualTo(status);
        assertThat(one.send("POST", "/publish", json, "operator").statusCode()).isEqualTo(status);
        assertThat(one.send("PUT", "/retained/message?topic=" + topic, RETAINED, "operator")
                        .statusCode())
                .isEqualTo(status);
        assertThat(one.send("POST", "/publish/bulk", "{\"messages\":[" + json + "]}", "operator")
                        .body())
                .contains(status == 200 ? "\"failed\":0" : "\"status\":" + status);
    }

    @Test
    void theRulesAlsoApplyToDeletingAndRestoring() throws Exception {
        one.send("PUT", "/retained/message?topic=office/1", RETAINED);

        assertThat(one.send("DELETE", "/retained/message?topic=office/1", "", "operator")
                        .statusCode())
                .isEqualTo(403);
        assertThat(one.send("PUT", "/retained/message?topic=a/1", "", "operator")
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void theAuditLogHasNoContent() throws Exception {
        one.send("POST", "/publish?correlationData=secret&topic=plant/1&reason=test", "secret");

        assertThat(one.get("/audit", "AuditPage").toString())
                .contains("/publish?topic=plant/1\"")
                .doesNotContain("secret");
    }

    @Test
    void onlyAnAdminCanNameAnyPublisher() throws Exception {
        assertThat(one.send("PUT", "/retained/message?topic=plant/1", RETAINED, "operator")
                        .body())
                .doesNotContain("another-device");
        assertThat(one.send("PUT", "/retained/message?topic=plant/2", RETAINED).body())
                .contains("another-device");
    }

    @Test
    void publishesJsonWithAResponseTopicAndCorrelationData() throws Exception {
        one.send("POST", "/publish", """
                {"topic": "plant/1", "retain": true, "payload": {"n": 12345678901234567890.10, "none": null, "t": "<é>"},
                 "responseTopic": "answers/1", "correlationData": "/w==", "correlationEncoding": "base64"}""");

        JsonObject stored = one.get("/retained/message?topic=plant/1", "Message");

        assertThat(stored.get("payload").getAsString())
                .isEqualTo("{\"n\":12345678901234567890.10,\"none\":null,\"t\":\"<é>\"}");
        assertThat(stored.toString()).contains("application/json", "answers/1", "\"correlationData\":\"/w==\"");
        assertThat(one.send("POST", "/publish?topic=a&responseTopic=a/%23", "x").body())
                .contains("responseTopic: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "[]", "0", "\"\"", "true", "null"})
    void eachBodyWithTooManyValuesIsRefused(String value) throws Exception {
        String body = "{\"messages\":[" + (value + ",").repeat(200_000) + value + "]}";

        for (String route : List.of("POST /publish/bulk", "POST /clients/disconnect", "PUT /tokens/t")) {
            HttpResponse<String> refusal = one.send(route.split(" ", -1)[0], route.split(" ", -1)[1], body);
            assertThat(refusal.statusCode()).as(route).isEqualTo(413);
            assertThat(refusal.body()).contains("too many values (expected: at most 200000)");
        }
    }
}
