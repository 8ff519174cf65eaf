// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.launcher.Gateway;

/** Checks what format 4 added to the data of {@link FormerDataTest}. {@link FormerFleetWriter} created it. */
final class FormerFleetChecks {

    private static final String SECRET = "secret";

    private final Gateway gateway;
    private final String adminToken;
    private final HttpClient http = HttpClient.newHttpClient();

    FormerFleetChecks(Gateway gateway, Path home) throws IOException {
        this.gateway = gateway;
        this.adminToken =
                Files.readString(home.resolve("data/node/admin-token")).strip();
    }

    void run() throws Exception {
        mergesAQueueWithItsBucket();
        keepsTenants();
        appliesStoredUsersRulesAndQuotas();
        signsAnOperatorIn();
        keepsAForward();
        keepsAQueueWithItsArgumentsAndBinding();
        keepsADelayedMessage();
    }

    private void mergesAQueueWithItsBucket() throws IOException {
        try (PacketClient session = resumed("in-bucket", "device")) {
            assertThat(session.receiveUntil(text -> text.endsWith(" 3")))
                    .containsExactly("PUBLISH qos=1 quiet/x 1", "PUBLISH qos=1 quiet/x 2", "PUBLISH qos=1 quiet/x 3");
        }
    }

    private void keepsTenants() throws IOException, InterruptedException {
        try (PacketClient session = resumed("at-qos-1", "acme:anna")) {
            assertThat(session.receive().text()).isEqualTo("PUBLISH qos=1 data/x of acme");
            assertThat(session.subscribe("other/#", 1))
                    .as("denied by its rules")
                    .isEqualTo("SUBACK -128");
            assertThat(session.subscribe("data/+", 1)).isEqualTo("SUBACK 1");
            assertThat(session.receive().text()).isEqualTo("PUBLISH qos=1 retained data/x of acme");
        }
        assertThat(connack("second", "acme:anna")).as("beyond its quota").isEqualTo("CONNACK 3");
        assertThat(connack("first", "idle:anna")).as("suspended").isEqualTo("CONNACK 5");
        assertThat(get("/tenants/acme")).contains("acme.example.com", "message_rate", "2000");
    }

    private void appliesStoredUsersRulesAndQuotas() throws IOException {
        try (PacketClient session = resumed("carol-1", "carol")) {
            assertThat(session.subscribe("carol/x", 1)).isEqualTo("SUBACK 1");
            assertThat(session.subscribe("other/x", 1)).isEqualTo("SUBACK -128");
        }
        assertThat(connack("carol-2", "carol")).as("beyond the quota").isEqualTo("CONNACK 3");
    }

    private void signsAnOperatorIn() throws IOException, InterruptedException {
        assertThat(send(request("/sign-in")
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"name\": \"olga\", \"password\": \"the password of olga\"}"))))
                .contains("\"operator\"");
    }

    private void keepsAForward() throws IOException, InterruptedException {
        assertThat(get("/forwards/audit")).contains("unused/#", "binary");
    }

    private void keepsAQueueWithItsArgumentsAndBinding() throws Exception {
        try (Connection connection =
                FormerFleetWriter.connect(gateway.mqttAddress("amqp").getPort())) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, FormerFleetWriter.QUEUE_ARGUMENTS); // others fail
            FormerFleetWriter.order(channel, "new", 0);

            List<String> bodies = new ArrayList<>();
            await().pollInSameThread().atMost(Duration.ofSeconds(60)).until(() -> {
                GetResponse next = channel.basicGet("orders", true);
                if (next != null) {
                    bodies.add(new String(next.getBody(), UTF_8));
                }
                return bodies.contains("new");
            });
            assertThat(bodies).containsExactly("urgent", "usual", "new");
        }
    }

    /** The message is due, unless the clock of this host is behind that of the recording. */
    private void keepsADelayedMessage() throws IOException, InterruptedException {
        JsonArray waiting =
                JsonParser.parseString(get("/delayed")).getAsJsonObject().getAsJsonArray("items");
        if (waiting.isEmpty()
                || Instant.parse(waiting.get(0).getAsJsonObject().get("dueAt").getAsString())
                        .isBefore(Instant.now())) {
            try (PacketClient session = resumed("patient", "device")) {
                assertThat(session.receive().text()).isEqualTo("PUBLISH qos=1 later/x due");
            }
        } else {
            assertThat(waiting.toString()).contains("later/x");
        }
    }

    private PacketClient resumed(String clientId, String user) throws IOException {
        PacketClient client = new PacketClient(gateway.mqttAddress().getPort());
        assertThat(client.resume(clientId, user, SECRET)).as(clientId).isEqualTo("CONNACK session present 0");
        return client;
    }

    private String connack(String clientId, String user) throws IOException {
        try (PacketClient client = new PacketClient(gateway.mqttAddress().getPort())) {
            return client.resume(clientId, user, SECRET);
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        return send(request(path).header("Authorization", "Bearer " + adminToken));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + gateway.adminAddress().getPort() + "/api/v1" + path));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }
}
