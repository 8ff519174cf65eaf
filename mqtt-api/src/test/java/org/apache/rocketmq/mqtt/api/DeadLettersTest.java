// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client {@code pump} has one dead letter. */
final class DeadLettersTest {

    private TestGateway gateway;

    @BeforeEach
    void start(@TempDir Path folder) {
        gateway = new TestGateway(new InMemoryCluster().join("one"), new FakeDirectory(), folder);
        gateway.clients.connect("pump", "ann");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private JsonObject send(String method, String path, String schema) throws Exception {
        HttpResponse<String> response = gateway.send(method, "/clients/pump/deadletters" + path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonObject body = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, body);
        return body;
    }

    @Test
    void deliversOneAgain() throws Exception {
        JsonObject letter =
                send("GET", "", "DeadLetterPage").getAsJsonArray("items").get(0).getAsJsonObject();
        assertThat(letter.get("reason").getAsString()).isEqualTo("not acknowledged");

        JsonObject done = send("POST", "/" + letter.get("id").getAsString() + "/redeliver", "Redelivered");

        assertThat(done.get("messages").getAsInt()).isEqualTo(1);
        assertThat(gateway.redelivered).containsExactly("pump a/9");
    }

    @Test
    void deliversAllAgain() throws Exception {
        JsonObject done = send("POST", "/redeliver", "Redelivered");

        assertThat(done.get("messages").getAsInt()).isEqualTo(1);
        assertThat(gateway.redelivered).containsExactly("pump a/9");
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "5000, 0"})
    void theMaximumAgeBeginsAgainButTheSendersExpiryStays(long expiresAtMillis, int delivered) throws Exception {
        FilterLimits none = FilterLimits.NONE;
        BacklogLimits limits = new BacklogLimits(FilterLimits.ofAges(List.of("a:1s")), none, none, none);
        Message sent = new Message(new TopicName("a"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false, null)
                .with(PublishProperties.NONE.expiringAt(expiresAtMillis));
        FakeQueues queues = gateway.storedQueues;
        queues.store(queues.deadLetterQueueOf(new ClientId("pump")), limits.forCopy(sent, 1_000), 1_500);

        JsonObject done = send("POST", "/redeliver", "Redelivered");

        assertThat(done.get("messages").getAsInt()).isEqualTo(delivered);
        assertThat(done.get("expired").getAsInt()).isEqualTo(1 - delivered);
    }

    @Test
    void theWebhookNeedsNoSession() throws Exception {
        FakeQueues queues = gateway.storedQueues;
        Message event = new Message(new TopicName("a"), Payload.ofUtf8("{}"), Qos.AT_LEAST_ONCE, false, null);
        queues.store(queues.deadLetterQueueOf(Redelivery.WEBHOOK), event, 1_500);

        gateway.send("POST", "/clients/%24share%2F%2Fwebhook/deadletters/redeliver", "");

        assertThat(gateway.redelivered).containsExactly("$share//webhook a");
    }

    @Test
    void refusesUnknownMessagesAndClients() throws Exception {
        HttpResponse<String> unknown = gateway.send("POST", "/clients/pump/deadletters/a.1/redeliver", "");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body())
                .contains("message: a.1 (expected: one of the dead letters that are listed for pump)");

        assertThat(gateway.send("POST", "/clients/none/deadletters/redeliver", "")
                        .statusCode())
                .isEqualTo(404);
        assertThat(gateway.redelivered).isEmpty();
    }
}
