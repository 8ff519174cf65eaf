// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alibaba.mqtt.server.util.Tools;
import com.google.gson.JsonElement;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5MessageException;
import com.rabbitmq.client.Channel;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each kind of quota refuses a real client. Other tests use the same users, so limits start at the present use. */
final class QuotaTest extends AmqpFixture {
    private final List<String> paths = new ArrayList<>();

    private static long used(String user, String kind) throws Exception {
        return api("GET", "/quotas?user=" + user).getAsJsonArray("items").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(each -> each.get("kind").getAsString().equals(kind))
                .findAny()
                .orElseThrow()
                .get("used")
                .getAsLong();
    }

    private void allow(String user, String kind, long more) throws Exception {
        String path = "/quotas/" + user + "/" + kind;
        paths.add(path);
        api("PUT", path, "{\"limit\":-1}");
        api("PUT", path, "{\"limit\":" + (used(user, kind) + more) + "}");
        device.subscribe(first + "/" + kind); // with its route, the gateway learns that the kind is counted
    }

    private void forbid(String user, String kind) throws Exception {
        paths.add("/quotas/" + user + "/" + kind);
        api("PUT", "/quotas/" + user + "/" + kind, "{\"limit\":0}");
    }

    @AfterEach
    void removeLimits() throws Exception {
        for (String path : paths) {
            api("DELETE", path);
        }
    }

    private static void assertOver(String kind, ThrowingCallable request) throws Exception {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        Mqtt5MessageException.class,
                        refusal -> assertThat(refusal.getMqttMessage().toString())
                                .contains("QUOTA_EXCEEDED", "quota " + kind + " of this user"));
        assertThat(api("GET", "/quotas/refusals?limit=1").toString()).contains(kind, Quotas.ANONYMOUS);
    }

    private void retain(String topic, int bytes) {
        device.client
                .publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(new byte[bytes])
                .send();
    }

    @Test
    void refusesConnectionsButNotTheReplacementOfOne() throws Exception {
        forbid("*", "connections");
        assertOver("connections", () -> new Device(gateway).close());
        assertThatThrownBy(() -> open(factory())).hasStackTraceContaining("quota connections");
        device = new Device(gateway, deviceId, false);
    }

    @Test
    void refusesNewSessionsButResumesStoredOnes() throws Exception {
        new Device(gateway, first, true).close();
        forbid(Quotas.ANONYMOUS, "sessions");
        assertOver("sessions", () -> new Device(gateway, first + "2", true).close());
        new Device(gateway, first, true).close();
        new Device(gateway).close();
    }

    @Test
    void refusesMessagesWithoutDeliveringThem() throws Exception {
        allow(Quotas.ANONYMOUS, "retained_bytes", 256);
        allow(Quotas.ANONYMOUS, "delayed", 1);
        forbid(Quotas.ANONYMOUS, "receipts");
        device.subscribe(first + "/b");
        retain(first + "/a", 10);
        assertOver("retained_bytes", () -> retain(first + "/b", 10));
        device.publish("$delayed/3600/" + first, "");
        assertOver("delayed", () -> device.publish("$delayed/0/" + first + "/b", ""));
        assertOver("receipts", () -> device.publish(first + "/b", "", "mqttReceipt", "true"));
        retain(first + "/a", 0);
        retain(first + "/b", 20);
        assertThat(device.next().getPayloadAsBytes()).hasSize(20);
        retain(first + "/b", 0);
    }

    @Test
    void refusesATopicThatAnotherUserCanStillCreate() throws Exception {
        String second = GatewayUnderTest.fresh();
        allow(Quotas.ANONYMOUS, "topics", 1);
        device.subscribe(first).publishNumbers(number -> first, 0, 20).join();
        assertThat(device.next(20).stream().map(Device::payloadOf).map(Integer::valueOf))
                .isSorted();
        assertOver("topics", () -> device.publish(second, ""));
        assertOver("topics", () -> device.publish("$delayed/1/" + second, ""));
        assertOver("topics", () -> retain(second, 1));
        assertThat(api("GET", "/retained?filter=" + second).getAsJsonArray("items"))
                .isEmpty();
        long before = used(USER, "topics");
        publish("amq.topic", second, properties(), "");
        assertThat(used(USER, "topics")).isEqualTo(before + 1);
        device.subscribe(second).publish(second, "now");
        assertThat(Device.payloadOf(device.next())).isEqualTo("now");
    }

    @Test
    void refusesANewGroupButNotANewMember() throws Exception {
        allow(Quotas.ANONYMOUS, "groups", 1);
        device.subscribe("$share/a/" + first);
        try (Device other = new Device(gateway).subscribe("$share/a/" + first)) {
            assertOver("groups", () -> other.subscribe("$share/b/" + first));
        }
    }

    @Test
    void aReplayCountsUntilItsSubscriptionOrConnectionEnds() throws Exception {
        allow(Quotas.ANONYMOUS, "replays", 1);
        device.subscribe("$stream/a/" + first);
        assertOver("replays", () -> device.subscribe("$stream/b/" + first));
        device.client.unsubscribeWith().topicFilter("$stream/a/" + first).send();
        device.subscribe("$stream/b/" + first).close();
        await().until(() -> used(Quotas.ANONYMOUS, "replays") == 0);
    }

    @Test
    void queuesAndExchangesCountUntilTheyAreDeleted() throws Exception {
        allow(USER, "queues", 1);
        allow(USER, "exchanges", 1);
        Channel other = open(factory());
        for (Channel each : List.of(channel, other)) {
            each.queueDeclare(first, true, false, false, null);
            each.exchangeDeclare(first, "topic");
        }
        assertThatThrownBy(other::queueDeclare).hasStackTraceContaining("PRECONDITION_FAILED - quota queues");
        assertThatThrownBy(() -> open(factory()).exchangeDeclare(first + "2", "topic"))
                .hasStackTraceContaining("PRECONDITION_FAILED - quota exchanges");
        channel.queueDelete(first);
        channel.exchangeDelete(first);
        channel.queueDeclare();
        channel.exchangeDeclare(first + "2", "topic");
    }

    @Test
    void theLastMessageOfAConnectionIsRetainedInANewTopicAndCounted() throws Exception {
        allow(USER, "topics", 1);
        allow(USER, "retained_bytes", 1_024);
        allow(USER, "receipts", 10);
        try (PacketClient receiver = new PacketClient(gateway.address().getPort());
                PacketClient client = new PacketClient(gateway.address().getPort())) {
            receiver.resume(first + "r", USER, Tools.macSignature(first + "r", SECRET));
            receiver.subscribe(first, 1);
            receiver.leave();
            client.connect5(
                    0xC2,
                    PacketClient.properties(),
                    Bytes.text(first),
                    Bytes.text(USER),
                    Bytes.text(Tools.macSignature(first, SECRET)));
            byte[] receipt = PacketClient.properties(Bytes.bytes(0x26), Bytes.text("mqttReceipt"), Bytes.text("true"));
            client.send(Bytes.joined(
                    Bytes.frame(0x31, Bytes.text(first), receipt, Bytes.utf8("last")), Bytes.disconnect()));
            await().until(() -> used(USER, "receipts") > 0);
        }
        assertThat(used(USER, "retained_bytes")).isPositive();
        assertThat(api("DELETE", "/retained/message?topic=" + first).toString()).contains(first);
        assertThat(used(USER, "retained_bytes")).isZero();
    }
}
