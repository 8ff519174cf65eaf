// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient.Mqtt5Publishes;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5SimpleAuth;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A device that sends a request and waits for the answer, or answers requests (MQTT 5.0). */
public final class MqttRequest implements Program {

    public static void main(String[] args) {
        System.exit(Program.execute(new MqttRequest(), args));
    }

    @Override
    public Options options() {
        Options options = new Options("MqttRequest: requests and answers (HiveMQ client, MQTT 5.0)")
                .with("host", "127.0.0.1", "the gateway")
                .with("port", 1883, "its MQTT port")
                .with("way", "ask", "ask: send a request and print the answer; answer: answer requests")
                .with("topic", "demo/ask", "MQTT topic of the requests")
                .with("payload", "hello", "text of the request or of the answers")
                .with("count", 1, "number of requests")
                .with("timeout", 60, "seconds to wait for each");
        return Credentials.declareIn(options, "requester-");
    }

    @Override
    public int run(Options options) throws Exception {
        int count = options.number("count", 1, Integer.MAX_VALUE);
        boolean asks = options.oneOf("way", "ask", "answer").equals("ask");
        String responses = "demo/answers/" + options.text("client-id");
        Mqtt5BlockingClient client = client(options);
        client.connect();
        try (Mqtt5Publishes received = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            client.subscribeWith()
                    .topicFilter(asks ? responses : options.text("topic"))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            System.out.println("ready topic=" + options.text("topic"));
            for (int i = 0; i < count; i++) {
                if (asks) {
                    ask(client, options, responses);
                }
                Optional<Mqtt5Publish> message =
                        received.receive(options.number("timeout", 1, 3_600), TimeUnit.SECONDS);
                if (message.isEmpty()) {
                    System.err.println("timeout: " + i + " of " + count + " messages");
                    return FAILED;
                }
                System.out.println("received topic=" + message.get().getTopic() + " payload="
                        + new String(message.get().getPayloadAsBytes(), StandardCharsets.UTF_8));
                if (!asks) {
                    answer(client, message.get(), options.text("payload"));
                }
            }
        } finally {
            client.disconnect();
        }
        return DONE;
    }

    private static void ask(Mqtt5BlockingClient client, Options options, String responses) {
        client.publishWith()
                .topic(options.text("topic"))
                .qos(MqttQos.AT_LEAST_ONCE)
                .responseTopic(responses)
                .correlationData(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8))
                .payload(options.text("payload").getBytes(StandardCharsets.UTF_8))
                .send();
    }

    /** The answer goes to the topic in the request, and repeats its correlation data. */
    private static void answer(Mqtt5BlockingClient client, Mqtt5Publish request, String text) {
        if (request.getResponseTopic().isPresent()) {
            client.publishWith()
                    .topic(request.getResponseTopic().get())
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .correlationData(request.getCorrelationData().orElse(null))
                    .payload(text.getBytes(StandardCharsets.UTF_8))
                    .send();
        }
    }

    static Mqtt5BlockingClient client(Options options) throws Exception {
        Credentials who = Credentials.from(options);
        var client = Mqtt5Client.builder()
                .identifier(who.clientId())
                .serverHost(options.text("host"))
                .serverPort(options.number("port", 1, 65_535));
        if (who.user().isEmpty()) {
            return client.buildBlocking();
        }
        return client.simpleAuth(Mqtt5SimpleAuth.builder()
                        .username(who.user())
                        .password(who.password().getBytes(StandardCharsets.UTF_8))
                        .build())
                .buildBlocking();
    }
}
