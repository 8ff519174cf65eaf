// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;

/** Senders learn what became of their commands. */
final class ReceiptTest extends DeviceFixture {
    private final String direct = first + "/p2p/" + first;

    /** Result and reason of each receipt of a message in RocketMQ, when there are so many. */
    private List<String> results(String id, int count) {
        return await()
                .atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> get("/receipts/" + id).items(), found -> found.size() >= count)
                .stream()
                .map(ReceiptTest::summary)
                .toList();
    }

    private static String summary(JsonObject receipt) {
        return Stream.of("result", "reason", "reasonCode")
                .filter(receipt::has)
                .map(name -> receipt.get(name).getAsString())
                .collect(Collectors.joining(" "));
    }

    private String command(String... more) {
        return sendAsService(
                "open",
                Stream.concat(Stream.of("originMqttTopic", direct, "mqttReceipt", "order 7"), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void aServiceLearnsThatItsCommandArrived() throws Exception {
        createTopic().close();
        try (Device events = new Device(gateway).subscribe("$SYS/brokers/+/clients/" + first + "/receipt");
                Device device = new Device(gateway, first, false)) {
            String id = command();

            assertThat(device.next().getUserProperties().asList()).isEmpty();
            JsonObject receipt =
                    JsonParser.parseString(Device.payloadOf(events.next())).getAsJsonObject();
            assertThat(Stream.of("result", "message", "reference", "client", "topic")
                            .map(name -> receipt.get(name).getAsString()))
                    .containsExactly("acknowledged", id, "order 7", first, direct);
            assertThat(results(id, 1)).containsExactly("acknowledged");
            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(get("/receipts/" + id).body().has("awaited"))
                                    .isFalse());
            assertThat(results(command("qosLevel", "0"), 1)).containsExactly("sent");
        }
    }

    @Test
    void anAbsentDeviceAnswersLateOrNever() throws Exception {
        createTopic().close();
        assertThat(results(command(), 1)).containsExactly("undelivered no_receiver");
        new Device(gateway, first, true).close();
        String kept = command();
        assertThat(results(command("mqttExpirySeconds", "1"), 1)).containsExactly("expired");
        assertThat(get("/receipts/" + kept)
                        .body()
                        .getAsJsonObject("awaited")
                        .get("result")
                        .getAsString())
                .isEqualTo("undelivered");

        try (Device device = new Device(gateway, first, true)) {
            assertThat(device.nextText()).isEqualTo(direct + " open");
            assertThat(results(kept, 1)).containsExactly("acknowledged");
        }
    }

    @Test
    void aDeviceRefusesOrLeavesWithoutAnAnswer() throws Exception {
        try (PacketClient device = packetClient()) {
            device.connect5(2, PacketClient.properties(), Bytes.text(first));
            String refused =
                    done("POST", "/publish?receipt=true&topic=" + direct, "1").text("id");
            device.send(Bytes.frame(0x40, Bytes.number(device.receive().id()), Bytes.bytes(0x99)));
            assertThat(results(refused, 1)).containsExactly("refused 153");

            String left = done("POST", "/publish?receipt=true&qos=2&topic=" + direct, "2")
                    .text("id");
            device.receive();
            device.leave();
            assertThat(results(left, 1)).containsExactly("undelivered session_ended");
        }
    }

    @Test
    void eachSubscriberAndOneMemberOfAGroupGiveAReceipt() throws Exception {
        try (Device events = new Device(gateway).subscribe("$SYS/brokers/+/clients/" + first + "/receipt");
                Device one = new Device(gateway, first, false).subscribe(first);
                Device member = new Device(gateway).subscribe("$share/g/" + first)) {
            member.publish(first, "to all", "mqttReceipt", "r");

            assertThat(one.next().getUserProperties().asList()).isEmpty();
            String id = JsonParser.parseString(Device.payloadOf(events.next()))
                    .getAsJsonObject()
                    .get("message")
                    .getAsString();
            assertThat(results(id, 2)).containsExactly("acknowledged", "acknowledged");
            assertThat(get("/receipts/" + id).items())
                    .extracting(receipt -> receipt.get("type").getAsString())
                    .containsOnly("clientReceipt");
            assertThat(get("/messages/" + id).status()).isEqualTo(200);
        }
    }

    @Test
    void aRetainedMessageKeepsNoRequest() throws Exception {
        String id = done("POST", "/publish?receipt=r&retain=true&topic=" + first, "x")
                .text("id");

        assertThat(results(id, 1)).containsExactly("undelivered no_receiver");
        try (Device late = new Device(gateway).subscribe(first)) {
            assertThat(late.next().getUserProperties().asList()).isEmpty();
        }
    }

    @Test
    void aRequestWaitsForTheReceipt() throws Exception {
        String path = "/publish?wait=receipt&timeoutSeconds=60&topic=" + direct;
        assertThat(summary(done("POST", path, "x").body().getAsJsonObject("receipt")))
                .isEqualTo("undelivered no_receiver");
        try (Device device = new Device(gateway, first, true)) {
            assertThat(summary(done("POST", path, "y").body().getAsJsonObject("receipt")))
                    .isEqualTo("acknowledged");
            assertThat(device.nextText()).endsWith(" y");
        }
        Answer unanswered = send("POST", path.replace("=60", "=1"), "z");
        assertThat(unanswered.status()).isEqualTo(202);
        assertThat(unanswered.body().keySet()).containsExactly("id", "topic");
    }

    @Test
    void aRequestWaitsForTheAnswer() throws Exception {
        try (Device device = new Device(gateway, first, false)) {
            String path = "/publish?wait=answer&timeoutSeconds=60&topic=" + direct;
            CompletableFuture<Answer> asked = start("POST", path, "how warm?", "Idempotency-Key", "warm");
            Mqtt5Publish request = device.next();
            device.publish(request.getResponseTopic().orElseThrow().toString(), "21.5");
            assertThat(asked.join()
                            .body()
                            .getAsJsonObject("answer")
                            .get("payload")
                            .getAsString())
                    .isEqualTo("21.5");

            asked = start("POST", path + "&correlationData=mine&responseTopic=" + first + "/answers", "and now?");
            device.next();
            device.client
                    .publishWith()
                    .topic(first + "/answers")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .correlationData("other".getBytes(UTF_8))
                    .send();
            device.publish(first + "/answers", "22");
            assertThat(asked.join()
                            .body()
                            .getAsJsonObject("answer")
                            .get("payload")
                            .getAsString())
                    .isEqualTo("22");
        }
    }
}
