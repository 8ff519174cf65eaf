// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.nio.charset.StandardCharsets;

/** A client that reads old messages and then new ones. It prints the position from which a later run can continue. */
public final class MqttReplay implements Program {
    private static final String POSITION = "stream-offset";

    public static void main(String[] args) {
        System.exit(Program.execute(new MqttReplay(), args));
    }

    @Override
    public Options options() {
        Options options = new Options("MqttReplay: prints old messages, then new ones (HiveMQ client, MQTT 5.0)")
                .with("host", "127.0.0.1", "the gateway; its rules must allow a replay")
                .with("port", 1883, "its MQTT port")
                .with("topic", "demo/#", "topic filter")
                .with("from", "earliest", "earliest, an age such as -15m, a time, or a printed position")
                .with("count", 0, "stop after so many messages; 0: never")
                .with("timeout", 0, "give up after so many seconds; 0: never");
        return Credentials.declareIn(options, "replay-");
    }

    @Override
    public int run(Options options) throws Exception {
        Countdown countdown = new Countdown(options);
        Mqtt5BlockingClient client = MqttRequest.client(options);
        client.toAsync().publishes(MqttGlobalPublishFilter.ALL, message -> countdown.print(line(message)));
        client.connect();
        try {
            client.subscribeWith()
                    .topicFilter("$stream/example/" + options.text("topic"))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .userProperties()
                    .add(POSITION, options.text("from"))
                    .applyUserProperties()
                    .send();
            return countdown.await();
        } finally {
            client.disconnect();
        }
    }

    private static String line(Mqtt5Publish message) {
        String position = message.getUserProperties().asList().stream()
                .filter(property -> property.getName().toString().equals(POSITION))
                .map(property -> property.getValue().toString())
                .findFirst()
                .orElse("none");
        return "received topic=" + message.getTopic() + " position=" + position + " payload="
                + new String(message.getPayloadAsBytes(), StandardCharsets.UTF_8);
    }
}
