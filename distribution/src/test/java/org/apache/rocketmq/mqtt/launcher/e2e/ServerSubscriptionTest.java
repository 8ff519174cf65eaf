// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Subscriptions that the client has not asked for, and the way services of ApsaraMQ for MQTT name topics. */
final class ServerSubscriptionTest extends DeviceFixture {
    private final String path = "/clients/" + first + "/subscriptions";

    private List<String> subscriptions() {
        return get("/clients/" + first).body().getAsJsonArray("subscriptions").asList().stream()
                .map(each -> each.getAsJsonObject().get("filter").getAsString() + ":"
                        + each.getAsJsonObject().get("qos"))
                .toList();
    }

    @Test
    void aClientHasItsAllowedSubscriptionsWithItsConnAck() throws Exception {
        String topic = "auto/" + first + "/cmd";
        try (PacketClient device = packetClient();
                Device sender = new Device(gateway)) {
            assertThat(device.resume(first, "u", "p")).isEqualTo("CONNACK 0");
            sender.publish(topic, "at once");
            assertThat(device.receiveUntil(text -> true)).containsExactly("PUBLISH qos=1 " + topic + " at once");
            assertThat(subscriptions()).containsExactly(topic + ":2");
            device.leave();

            sender.publish(topic, "while away");
            try (Device back = new Device(gateway, first, true)) {
                assertThat(back.nextText()).isEqualTo(topic + " while away");
            }
        }
    }

    @Test
    void messagesWaitBeforeTheFirstConnection() throws Exception {
        done("PUT", path, "{'filter':'" + first + "/#'}");
        done("POST", "/publish?topic=" + first + "/a", "waited");

        try (PacketClient device = packetClient()) {
            // Clients that subscribe only to a new session must still do so.
            assertThat(device.resume(first, "u", "p")).isEqualTo("CONNACK 0");
            assertThat(device.receiveUntil(text -> true)).containsExactly("PUBLISH qos=1 " + first + "/a waited");
            device.leave();
        }
        try (PacketClient device = packetClient()) {
            assertThat(device.resume(first, "u", "p")).isEqualTo("CONNACK session present 0");
            device.leave();
        }
        await().until(() ->
                done("GET", "/clients/" + first, "").body().toString().contains("expiresAt"));
        done("DELETE", path + "?filter=" + encoded(first + "/#"), "");
        assertThat(subscriptions()).containsExactly("auto/" + first + "/cmd:2");
    }

    @Test
    void aConnectedClientStaysConnected() throws Exception {
        try (Device device = new Device(gateway, first, false).subscribe(first + "/end")) {
            done("POST", "/publish?retain=true&topic=" + first + "/a", "retained");
            assertThat(done("PUT", path, "{'filter':'" + first + "/a','qos':0}").text("wasConnected"))
                    .isEqualTo("true");
            assertThat(device.nextText()).isEqualTo(first + "/a retained");

            done("DELETE", path + "?filter=" + first + "/a", "");
            device.publish(first + "/a", "unwanted");
            device.publish(first + "/end", "end");
            assertThat(device.nextText()).isEqualTo(first + "/end end");
            assertThat(send("DELETE", path + "?filter=" + first + "/a", "").status())
                    .isEqualTo(404);
            assertThat(send("PUT", path, "{'filter':'auto/" + first + "/secret'}")
                            .text("detail"))
                    .contains("access rule");
            assertThat(send("PUT", path, "{'filter':'$exclusive/a'}").status()).isEqualTo(400);
        }
    }

    @Test
    void aServiceNamesTheTopicAsInApsaraMq() throws Exception {
        createTopic().close();
        try (Device device = new Device(gateway, first, false).subscribe(first + "/room/+")) {
            sendAsService("with slash", "mqttSecondTopic", "/room/1", "qoslevel", "0");
            assertThat(device.next()).satisfies(message -> {
                assertThat(message.getTopic()).hasToString(first + "/room/1");
                assertThat(message.getQos()).isEqualTo(MqttQos.AT_MOST_ONCE);
            });
            sendAsService("without", "mqttSecondTopic", "room/2");
            assertThat(device.nextText()).isEqualTo(first + "/room/2 without");
            sendAsService("direct", "mqttSecondTopic", "/p2p/" + first);
            assertThat(device.nextText()).isEqualTo(first + "/p2p/" + first + " direct");
        }
    }
}
