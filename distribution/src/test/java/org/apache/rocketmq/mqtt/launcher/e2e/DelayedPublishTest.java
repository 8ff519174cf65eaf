// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import java.time.Instant;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;

/** Messages that are published later. */
final class DelayedPublishTest extends DeviceFixture {
    @Test
    void publishesOnceAndInOrderToThoseWhoSubscribeThen() throws Exception {
        try (Device publisher = new Device(gateway);
                Device subscriber = new Device(gateway).subscribe(first + "/#")) {
            long before = System.currentTimeMillis();
            publisher
                    .publishNumbers(number -> "$delayed/1/" + first + "/" + number % 3, 0, 200)
                    .join();
            publisher.publish("$delayed/2/" + first + "/end", "end");

            assertThat(Device.payloadOf(subscriber.next())).isEqualTo("0");
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(before + 1_000);
            assertThat(subscriber.next(199).stream().map(Device::payloadOf))
                    .containsExactlyElementsOf(
                            IntStream.range(1, 200).mapToObj(Integer::toString).toList());
            assertThat(subscriber.nextText()).isEqualTo(first + "/end end");
        }
    }

    @Test
    void retainsAndBeginsTheLifetimeWhenItIsDue() throws Exception {
        try (Device device = new Device(gateway).subscribe(first);
                Device later = new Device(gateway)) {
            device.client
                    .publishWith()
                    .topic("$delayed/3600/" + first + "/hour")
                    .qos(MqttQos.EXACTLY_ONCE)
                    .retain(true)
                    .messageExpiryInterval(60)
                    .payload("x".getBytes(UTF_8))
                    .send();
            JsonObject waiting = get("/delayed?prefix=" + first).items().get(0);
            assertThat(Instant.parse(
                            waiting.getAsJsonObject("message").get("expiresAt").getAsString()))
                    .isAfter(Instant.parse(waiting.get("dueAt").getAsString()));

            device.client
                    .publishWith()
                    .topic("$delayed/0/" + first)
                    .qos(MqttQos.EXACTLY_ONCE)
                    .retain(true)
                    .contentType("a/b")
                    .payload("now".getBytes(UTF_8))
                    .send();
            assertThat(device.next().getContentType().orElseThrow()).hasToString("a/b");

            Mqtt5Publish retained = later.subscribe(first + "/#").next();
            assertThat(retained.isRetain()).isTrue();
            assertThat(Device.payloadOf(retained)).isEqualTo("now");
            assertThat(get("/retained?filter=" + encoded(first + "/#")).items()).hasSize(1);
        }
    }

    @Test
    void theApiListsAndCancelsAndKeepsTheId() throws Exception {
        try (Device subscriber = new Device(gateway).subscribe(first + "/#")) {
            String year = done(
                            "POST", "/publish", "{'topic':'" + first + "/year','payload':'y','delaySeconds':31536000}")
                    .text("id");
            String hour = done("POST", "/publish?delaySeconds=3600&topic=" + first + "/hour", "h")
                    .text("id");

            Answer page = get("/delayed?limit=1&prefix=" + first);
            assertThat(page.items())
                    .extracting(each -> each.get("id").getAsString())
                    .containsExactly(hour);
            assertThat(get("/delayed?prefix=" + first + "&after=" + page.text("next"))
                            .items())
                    .extracting(each -> each.get("id").getAsString())
                    .containsExactly(year);
            done("DELETE", "/delayed/" + hour, "");
            assertThat(send("DELETE", "/delayed/" + hour, "").status()).isEqualTo(404);
            assertThat(get("/delayed?prefix=" + first).items()).hasSize(1);

            String soon = done("POST", "/publish?topic=" + encoded("$delayed/1/" + first + "/soon"), "s")
                    .text("id");
            assertThat(subscriber.nextText()).isEqualTo(first + "/soon s");
            assertThat(get("/messages/" + soon).status()).isEqualTo(200);
        }
    }

    @Test
    void aRepeatedRequestWaitsOnce() {
        String path = "/publish?delaySeconds=3600&topic=" + first;
        String id = send("POST", path, "on", "Idempotency-Key", "k").text("id");

        assertThat(send("POST", path, "on", "Idempotency-Key", "k").text("id")).isEqualTo(id);
        assertThat(send("POST", path, "off", "Idempotency-Key", "k").status()).isEqualTo(422);
        assertThat(get("/delayed?prefix=" + first).items()).hasSize(1);
    }

    private static void assertRefused(Device device, String topic, Mqtt5PubAckReasonCode code, String reason) {
        assertThatThrownBy(() -> device.publish(topic, "x"))
                .isInstanceOfSatisfying(Mqtt5PubAckException.class, refusal -> {
                    assertThat(refusal.getMqttMessage().getReasonCode()).isEqualTo(code);
                    assertThat(refusal.getMqttMessage()
                                    .getReasonString()
                                    .map(Object::toString)
                                    .orElse(""))
                            .contains(reason);
                });
    }

    @Test
    void refusesWhatItWouldNotPublish() {
        String id = "limited" + first;
        try (Device device = new Device(gateway, id, false)) {
            assertRefused(device, "$delayed/1/" + first + "/closed/x", Mqtt5PubAckReasonCode.NOT_AUTHORIZED, "");
            assertRefused(
                    device,
                    "$delayed/soon/" + first,
                    Mqtt5PubAckReasonCode.TOPIC_NAME_INVALID,
                    "$delayed/SECONDS/TOPIC");
            assertRefused(device, "$SYS/uploadToken", Mqtt5PubAckReasonCode.TOPIC_NAME_INVALID, "JWT");

            device.publishNumbers(number -> "$delayed/3600/" + first, 0, MAX_DELAYED_OF_CLIENT)
                    .join();
            assertRefused(
                    device, "$delayed/1/" + first, Mqtt5PubAckReasonCode.QUOTA_EXCEEDED, "at most 300 for this client");
            done(
                    "DELETE",
                    "/delayed/"
                            + get("/delayed?limit=1&client=" + id)
                                    .items()
                                    .get(0)
                                    .get("id")
                                    .getAsString(),
                    "");
            device.publish("$delayed/3600/" + first, "fits again");
        }
        assertThat(send("POST", "/publish?topic=" + encoded("$SYS/uploadToken"), "x")
                        .text("detail"))
                .contains("is not supported");
    }
}
