// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One gateway with access rules and small limits, and one service, for the tests of what goes beyond MQTT. */
@Tag(RocketMqUnderTest.ANY)
@ExtendWith(DeviceFixture.Start.class)
@SuppressWarnings("NullAway.Init") // Start sets the fields
abstract class DeviceFixture {
    static final int PATIENCE_SECONDS = 60;
    static final int MAX_REPLAYS = 4;
    static final int MAX_DELAYED_OF_CLIENT = 300;

    private static final String RULES = """
            deny replay client=forgetful*
            allow replay
            allow subscribe topic=$SYS/brokers/+/clients/+/receipt
            deny both client=limited* topic=+/closed/#
            deny subscribe topic=auto/%c/secret
            allow both
            """;

    static GatewayUnderTest gateway;
    private static DefaultMQProducer service;

    final String first = GatewayUnderTest.fresh();

    static final class Start implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(Start.class, key -> start(), AutoCloseable.class);
        }

        private static AutoCloseable start() {
            try {
                Path rules = Files.writeString(Files.createTempFile("acl", ".conf"), RULES);
                gateway = GatewayUnderTest.beside(
                        RocketMqUnderTest.nameServer(),
                        Map.of(
                                "MQTT_AMQP_PORT", "0",
                                "MQTT_ACL_FILE", rules.toString(),
                                "MQTT_AUTO_SUBSCRIBE", "auto/${clientid}/cmd:2, auto/%c/secret",
                                "MQTT_CLIENT_EVENTS_TOPIC", GatewayUnderTest.fresh(),
                                "MQTT_MAX_REPLAYS", Integer.toString(MAX_REPLAYS),
                                "MQTT_MAX_DELAYED_MESSAGES_PER_CLIENT", Integer.toString(MAX_DELAYED_OF_CLIENT)));
                service = new DefaultMQProducer(GatewayUnderTest.fresh(), RocketMqUnderTest.service());
                SdkClients.start(service, gateway.nameServer());
                return () -> {
                    service.shutdown();
                    gateway.close();
                    Files.delete(rules);
                };
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    record Answer(int status, JsonObject body) {
        String text(String name) {
            assertThat(body.has(name)).as("%s in %s", name, body).isTrue();
            return body.get(name).getAsString();
        }

        List<JsonObject> items() {
            assertThat(status).as("%s", body).isEqualTo(200);
            return body.getAsJsonArray("items").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .toList();
        }
    }

    /** @param body with single quotes for double ones */
    CompletableFuture<Answer> start(String method, String path, String body, String... headers) {
        return gateway.api()
                .start(method, path, body.replace('\'', '"'), headers)
                .thenApply(response -> new Answer(
                        response.statusCode(),
                        JsonParser.parseString(response.body()).getAsJsonObject()));
    }

    Answer send(String method, String path, String body, String... headers) {
        return start(method, path, body, headers).join();
    }

    Answer get(String path) {
        return send("GET", path, "");
    }

    Answer done(String method, String path, String body) {
        Answer answer = send(method, path, body);
        assertThat(answer.status).as("%s", answer.body).isEqualTo(200);
        return answer;
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    /** Lets the gateway create the RocketMQ topic {@link #first}, and read what services send there. */
    Device createTopic() {
        Device device = new Device(gateway).subscribe(first + "/created");
        device.publish(first + "/unread", "");
        return device;
    }

    /**
     * @param properties names and values in turn
     * @return the id of the message for the gateway
     */
    String sendAsService(String payload, String... properties) {
        Message message = new Message(first, payload.getBytes(UTF_8));
        for (int i = 0; i < properties.length; i += 2) {
            message.putUserProperty(properties[i], properties[i + 1]);
        }
        try {
            return first + '.' + service.send(message).getMsgId();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    static PacketClient packetClient() throws IOException {
        return new PacketClient(gateway.address().getPort());
    }
}
