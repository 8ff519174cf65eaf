// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.cs.BadLink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bridge between the gateway and mosquitto. */
@Tag("slow")
final class BridgeTest extends DeviceFixture {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final String path = "/forwards/" + first;
    private final String all = first + "/#";
    private final String topic = first + "/t";

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws Exception {
        send("DELETE", path, "");
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T own(T thing) {
        open.push(thing);
        return thing;
    }

    private Device here() {
        return own(new Device(gateway));
    }

    private Device there(Mosquitto server) {
        return own(new Device(server.address(), GatewayUnderTest.fresh(), false));
    }

    private static String urlOf(Mosquitto server) {
        return "mqtt://127.0.0.1:" + server.address().getPort();
    }

    /** @param more further properties of the bridge, each after a comma */
    private JsonObject bothWays(String url, String more) {
        return done(
                        "PUT",
                        path,
                        "{'url':'" + url + "','filters':['" + all + "'],'bridge':{'inbound':['" + all + "']" + more
                                + "}}")
                .body()
                .getAsJsonObject("bridge");
    }

    private void awaitView(String text) {
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(get(path).body().toString()).contains(text));
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    static List<String> payloadsUpTo(Device device, String last) throws InterruptedException {
        List<String> payloads = new ArrayList<>();
        do {
            payloads.add(Device.payloadOf(device.next()));
        } while (!payloads.get(payloads.size() - 1).equals(last));
        return payloads;
    }

    @Test
    void aWidenedFilterKeepsTheWaitingMessages() throws Exception {
        done("PUT", path, "{'url':'mqtt://127.0.0.1:1','filters':['" + first + "/+']}");
        here().publishNumbers(number -> topic, 0, 100).join();
        Mosquitto server = own(Mosquitto.start("max_queued_messages 0"));
        Device old = there(server).subscribe(all);

        done("PUT", path, "{'url':'" + urlOf(server) + "','filters':['" + all + "']}");
        here().publishNumbers(number -> topic + "/deeper", 100, 110).join();

        assertThat(payloadsUpTo(old, "109")).isEqualTo(numbers(0, 110));
    }

    @Test
    void theSameFilterInBothDirectionsRepeatsNothingAlsoAcrossAChange() throws Exception {
        Mosquitto server = own(Mosquitto.start("max_queued_messages 0"));
        assertThat(bothWays(urlOf(server), "").get("state").getAsString()).isEqualTo("connected");
        Device moved = here().subscribe(all);
        Device old = there(server).subscribe(all);

        CompletableFuture<Void> outbound = here().publishNumbers(number -> topic + number % 3, 0, 1_000);
        bothWays(urlOf(server), "");
        outbound.join();
        assertThat(payloadsUpTo(old, "999")).isEqualTo(numbers(0, 1_000));
        CompletableFuture<Void> inbound = there(server).publishNumbers(number -> topic + number % 3, 1_000, 2_000);
        bothWays(urlOf(server), "");
        inbound.join();
        assertThat(payloadsUpTo(moved, "1999")).isEqualTo(numbers(0, 2_000));

        moved.publish(topic, "end"); // follows any message that the bridge sends back
        assertThat(payloadsUpTo(old, "end")).hasSize(1_001);
        old.publish(topic, "last");
        assertThat(payloadsUpTo(moved, "last")).containsExactly("end", "last");
    }

    @Test
    void carriesRetainedMessagesAndPropertiesWithPrefixes() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        Device old = there(server);
        old.client.publish(request("old/state"));
        Device moved = here().subscribe(topic).subscribe(first + "/state");
        done(
                "PUT",
                path,
                "{'url':'" + urlOf(server) + "','filters':['" + all + "'],'bridge':{'inbound':['old/#'],"
                        + "'localPrefix':'" + first + "/','remotePrefix':'old/'}}");
        assertIsRequest(moved.next(), first + "/state", false);
        assertIsRequest(here().subscribe(first + "/state").next(), first + "/state", true);

        old.subscribe("old/t");
        moved.client.publish(request(topic));

        assertIsRequest(old.next(), "old/t", false);
        assertIsRequest(there(server).subscribe("old/t").next(), "old/t", true);
    }

    private static Mqtt5Publish request(String name) {
        return Mqtt5Publish.builder()
                .topic(name)
                .qos(MqttQos.EXACTLY_ONCE)
                .retain(true)
                .payload("ü".getBytes(UTF_8))
                .payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8)
                .contentType("text/plain")
                .responseTopic("answers/1")
                .correlationData(new byte[] {0, -1})
                .messageExpiryInterval(3_600)
                .userProperties()
                .add("k", "1")
                .add("k", "2")
                .applyUserProperties()
                .build();
    }

    private static void assertIsRequest(Mqtt5Publish message, String name, boolean isRetained) {
        long expiry = message.getMessageExpiryInterval().orElseThrow();
        assertThat(expiry).isBetween(3_000L, 3_600L);
        assertThat(message)
                .isEqualTo(request(name)
                        .extend()
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .retain(isRetained)
                        .messageExpiryInterval(expiry)
                        .build());
    }

    @Test
    void losesNothingIfTheLinkIsCutAndMosquittoIsKilled() throws Exception {
        Mosquitto server = own(Mosquitto.start(
                "persistence true",
                "persistence_location " + folder + "/",
                "autosave_on_changes true",
                "autosave_interval 1"));
        CuttableLink link = own(new CuttableLink(server.address()));
        bothWays("mqtt://127.0.0.1:" + link.port(), "");
        Device moved = here().subscribe(first + "/in");
        new Device(server.address(), "reader", true).subscribe(first + "/out").close();

        link.cut();
        moved.publishNumbers(number -> first + "/out", 0, 100).join();
        Device old = there(server);
        old.publishNumbers(number -> first + "/in", 0, 100).join();
        old.client.publish(request("saved")); // only a retained or queued message makes mosquitto save
        old.publish("saved", "and it does so after the acknowledgement");
        server.kill();
        awaitView("\"state\":\"disconnected\"");
        moved.publishNumbers(number -> first + "/out", 100, 200).join();
        server.launch();
        link.heal();

        assertThat(payloadsUpTo(own(new Device(server.address(), "reader", true)), "199"))
                .isEqualTo(numbers(0, 200));
        there(server).publish(first + "/in", "100");
        assertThat(payloadsUpTo(moved, "100")).isEqualTo(numbers(0, 101));
        assertThat(get(path).body().getAsJsonObject("bridge").has("lastFailure"))
                .isTrue();
    }

    private void retain(Device device, String level, String payload, MqttQos qos) {
        device.client
                .publishWith()
                .topic(first + "/" + level)
                .qos(qos)
                .retain(true)
                .payload(payload.getBytes(UTF_8))
                .send();
    }

    /** Each as its last level and its payload. */
    private List<String> retainedAt(Device device) throws InterruptedException {
        try (device) {
            device.subscribe(all).subscribe("end" + first).publish("end" + first, "");
            List<String> found = new ArrayList<>();
            for (Mqtt5Publish next = device.next(); next.getTopic().getLevels().size() > 1; next = device.next()) {
                if (next.isRetain()) {
                    found.add(next.getTopic().getLevels().get(1) + "=" + Device.payloadOf(next));
                }
            }
            return found.stream().sorted().toList();
        }
    }

    @Test
    void bothServersHaveTheSameRetainedMessagesAfterAnOutage() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        bothWays("mqtt://127.0.0.1:" + link.port(), "");
        Device moved = here().subscribe(all);
        Device old = there(server);
        for (String level : List.of("same", "changedHere", "removedHere", "changedThere")) {
            retain(old, level, "before", MqttQos.AT_MOST_ONCE);
        }
        assertThat(moved.next(4)).hasSize(4);

        link.drop(); // a message that is on its way would win
        awaitView("\"state\":\"disconnected\"");
        retain(moved, "both", "here", MqttQos.AT_LEAST_ONCE);
        retain(old, "both", "there", MqttQos.AT_LEAST_ONCE);
        retain(moved, "bothRemovedHere", "", MqttQos.AT_LEAST_ONCE);
        retain(old, "bothRemovedHere", "there", MqttQos.AT_LEAST_ONCE);
        retain(moved, "bothRemovedThere", "here", MqttQos.AT_LEAST_ONCE);
        retain(old, "bothRemovedThere", "", MqttQos.AT_LEAST_ONCE);
        retain(old, "changedThere", "there", MqttQos.AT_MOST_ONCE);
        retain(old, "new", "there", MqttQos.AT_MOST_ONCE);
        old.publish("after", "those of QoS 0");
        retain(moved, "changedHere", "here", MqttQos.AT_LEAST_ONCE);
        retain(moved, "removedHere", "", MqttQos.AT_LEAST_ONCE);
        link.heal();

        // each message of the outage, and no copy of an unchanged one
        assertThat(moved.next(10).stream().map(Device::payloadOf)).doesNotContain("before");
        List<String> expected = List.of(
                "both=there",
                "bothRemovedHere=there",
                "changedHere=here",
                "changedThere=there",
                "new=there",
                "same=before");
        assertThat(retainedAt(here())).isEqualTo(expected);
        assertThat(retainedAt(there(server))).isEqualTo(expected);
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 2)).map(n -> Long.getLong("seed", 1) + n);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void losesNothingOverALinkWithGapsAndNewAddresses(long seed) throws Exception {
        Mosquitto server = own(Mosquitto.start("max_queued_messages 0"));
        CuttableLink relay = own(new CuttableLink(server.address()));
        relay.link = own(new BadLink(seed));
        bothWays("mqtt://127.0.0.1:" + relay.port(), ",'queueQos0':false");
        awaitView("\"state\":\"connected\"");
        Device moved = here().subscribe(first + "/in");
        Device old = there(server).subscribe(first + "/out");
        Random random = new Random(seed);

        for (int from = 0; from < 300; from += 50) {
            CompletableFuture<Void> gap = relay.link.gap(relay::heal);
            CompletableFuture<Void> outbound = moved.publishNumbers(number -> first + "/out", from, from + 50);
            CompletableFuture<Void> inbound = old.publishNumbers(number -> first + "/in", from, from + 50);
            for (int write = from; write < from + 10; write++) {
                Device writer = random.nextBoolean() ? moved : old;
                String value = random.nextInt(4) == 0 ? "" : Integer.toString(write);
                boolean isRemovalThere = value.isEmpty() && writer.equals(old); // at QoS 0 it leaves no trace
                retain(
                        writer,
                        "r" + random.nextInt(40),
                        value,
                        MqttQos.fromCode(isRemovalThere ? 1 : random.nextInt(2)));
            }
            CompletableFuture.allOf(gap, outbound, inbound).get();
            // QoS 1 repeats what was on its way when a connection ended.
            assertThat(firstCopies(old, from, 50)).isEqualTo(numbers(from, from + 50));
            assertThat(firstCopies(moved, from, 50)).isEqualTo(numbers(from, from + 50));
        }

        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(retainedAt(here()))
                        .isNotEmpty()
                        .containsExactlyElementsOf(retainedAt(there(server))));
    }

    private static List<String> firstCopies(Device device, int from, int count) throws InterruptedException {
        Set<String> payloads = new LinkedHashSet<>();
        while (payloads.size() < count) {
            String payload = Device.payloadOf(device.next());
            if (Integer.parseInt(payload) >= from) {
                payloads.add(payload);
            }
        }
        return List.copyOf(payloads);
    }

    @Test
    void aServerThatHasLostItsDataGetsTheRetainedMessagesAndNoOldQos0() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        done(
                "PUT",
                path,
                "{'url':'mqtt://127.0.0.1:" + link.port() + "','filters':['" + all
                        + "'],'bridge':{'queueQos0':false}}");
        Device moved = here();
        try (Device before = there(server).subscribe(all)) {
            retain(moved, "config", "kept", MqttQos.AT_LEAST_ONCE);
            assertThat(payloadsUpTo(before, "kept")).hasSize(1);
        }
        awaitView("\"forwarded\":1");

        link.drop();
        server.kill();
        awaitView("\"state\":\"disconnected\"");
        moved.client.publishWith().topic(topic).payload("old".getBytes(UTF_8)).send();
        retain(moved, "state", "replaced", MqttQos.AT_MOST_ONCE);
        retain(moved, "state", "present", MqttQos.AT_MOST_ONCE);
        moved.publish(topic, "alarm");
        server.launch();
        Device old = there(server).subscribe(all);
        link.heal();

        assertThat(payloadsUpTo(old, "kept")).containsExactlyInAnyOrder("present", "alarm", "kept");
        assertThat(retainedAt(there(server))).containsExactly("config=kept", "state=present");
    }

    @Test
    void relaysToAnotherServerButNotBackToTheSameOne() throws Exception {
        Mosquitto plant = own(Mosquitto.start());
        Mosquitto cloud = own(Mosquitto.start());
        done("PUT", path, "{'url':'" + urlOf(plant) + "','bridge':{'inbound':['" + all + "']}}");
        String relay = "','filters':['" + all + "'],'bridge':{'relay':true}}";
        open.push(() -> assertThat(send("DELETE", path + "-out", "").status()).isEqualTo(200));

        Answer circle = send("PUT", path + "-out", "{'url':'" + urlOf(plant) + relay);
        done("PUT", path + "-out", "{'url':'" + urlOf(cloud) + relay);
        Device far = there(cloud).subscribe(all);
        there(plant).publishNumbers(number -> topic, 0, 20).join();

        assertThat(circle.body().toString()).contains("would return to the server that they came from");
        assertThat(payloadsUpTo(far, "19")).isEqualTo(numbers(0, 20));
    }

    @Test
    void aRetainedMessageOfQos0ThatMeetsASilentLinkArrivesLater() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        bothWays("mqtt://127.0.0.1:" + link.port(), "");
        Device moved = here();
        Device old = there(server).subscribe(all);
        retain(moved, "state", "1", MqttQos.AT_MOST_ONCE);
        assertThat(payloadsUpTo(old, "1")).hasSize(1);
        awaitView("\"forwarded\":1"); // the next message waits for its acknowledgement

        link.cut();
        retain(moved, "state", "lost on the link", MqttQos.AT_MOST_ONCE);
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> link.lost().contains("lost on the link"));
        link.heal();

        payloadsUpTo(old, "lost on the link");
        assertThat(retainedAt(here())).containsExactly("state=lost on the link").isEqualTo(retainedAt(there(server)));
    }

    @Test
    void aReconnectUndoesNoLocalChangeOfATopicThatOnlyComesIn() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        done("PUT", path, "{'url':'mqtt://127.0.0.1:" + link.port() + "','bridge':{'inbound':['" + all + "']}}");
        Device moved = here().subscribe(all);
        Device old = there(server);
        retain(old, "changed", "there", MqttQos.AT_MOST_ONCE);
        retain(old, "removed", "there", MqttQos.AT_MOST_ONCE);
        retain(old, "same", "there", MqttQos.AT_MOST_ONCE);
        assertThat(moved.next(3)).hasSize(3);
        retain(moved, "changed", "here", MqttQos.AT_LEAST_ONCE);
        retain(moved, "removed", "", MqttQos.AT_LEAST_ONCE);
        assertThat(moved.next(2)).hasSize(2);

        link.cut();
        retain(old, "new", "missed", MqttQos.AT_MOST_ONCE);
        old.publish("after", "those of QoS 0");
        link.heal();

        assertThat(payloadsUpTo(moved, "missed")).hasSize(1);
        old.publish(topic, "end");
        assertThat(payloadsUpTo(moved, "end")).hasSize(1);
        assertThat(retainedAt(here())).containsExactly("changed=here", "new=missed", "same=there");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewSessionAtTheServerRollsNoRetainedMessageBack(boolean hasNewClientId) throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        String url = "mqtt://127.0.0.1:" + link.port();
        String id = bothWays(url, "").get("clientId").getAsString();
        Device moved = here().subscribe(all);
        Device old = there(server);
        retain(old, "state", "before", MqttQos.AT_LEAST_ONCE);
        assertThat(payloadsUpTo(moved, "before")).hasSize(1);

        link.drop();
        awaitView("\"state\":\"disconnected\"");
        if (hasNewClientId) {
            bothWays(url, ",'clientId':'another'");
        } else {
            new Device(server.address(), id, false).close();
        }
        retain(moved, "state", "here", MqttQos.AT_LEAST_ONCE);
        retain(old, "new", "missed", MqttQos.AT_LEAST_ONCE);
        payloadsUpTo(moved, "here");
        link.heal();

        assertThat(payloadsUpTo(moved, "missed")).hasSize(1);
        assertThat(retainedAt(here()))
                .containsExactly("new=missed", "state=here")
                .isEqualTo(retainedAt(there(server)));
    }

    @Test
    void keepsItsSessionAtAServerThatTakesTheUserNameAsTheClientId() throws Exception {
        Mosquitto server = own(Mosquitto.start("use_username_as_clientid true"));
        CuttableLink link = own(new CuttableLink(server.address()));
        bothWays("mqtt://127.0.0.1:" + link.port(), ",'username':'bridge'");
        Device moved = here().subscribe(all);
        Mqtt5BlockingClient old = Mqtt5Client.builder()
                .identifier("old")
                .serverAddress(server.address())
                .buildBlocking();
        old.connectWith().simpleAuth().username("old").applySimpleAuth().send();
        open.push(old::disconnect);

        assertThat(done("POST", path + "/test", "").text("isAccepted")).isEqualTo("true");
        link.heal();
        for (String number : numbers(0, 20)) { // each waits for the one before, so they outlast the reconnects
            old.publishWith()
                    .topic(topic)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(number.getBytes(UTF_8))
                    .send();
            assertThat(payloadsUpTo(moved, number)).endsWith(number);
        }

        assertThat(get(path).body().toString()).doesNotContain("lost the session");

        old.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload("kept".getBytes(UTF_8))
                .send();
        payloadsUpTo(moved, "kept");
        bothWays("mqtt://127.0.0.1:" + link.port(), ",'username':'another'");
        assertThat(Device.payloadOf(moved.next()))
                .as("a new session fetches it without a second connection")
                .isEqualTo("kept");
    }

    @Test
    void retainedMessagesThatCrossEachOtherEndEqual() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        bothWays(urlOf(server), "");
        Device moved = here().subscribe(all);
        Device old = there(server).subscribe(all);

        for (String level : numbers(0, 25)) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(
                    () -> retain(moved, level, "here", MqttQos.AT_LEAST_ONCE), Thread::startVirtualThread);
            retain(old, level, "there", MqttQos.AT_LEAST_ONCE);
            writer.join();
        }

        assertThat(moved.next(50)).hasSameSizeAs(old.next(50));
        assertThat(retainedAt(here())).hasSize(25).isEqualTo(retainedAt(there(server)));
    }

    @Test
    void aPacketThatIsNotValidOrTooLargeHoldsUpNoOthers() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        CuttableLink link = own(new CuttableLink(server.address()));
        bothWays("mqtt://127.0.0.1:" + link.port(), "");
        Device moved = here().subscribe(all);
        Device old = there(server);

        link.cut(); // so that the packets follow a CONNACK
        try (Socket device =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            String publish = "\0" + (char) topic.length() + topic + "\0\1" + "\6\10\0\3a/#" + "bad";
            device.getOutputStream()
                    .write(("\20\16\0\4MQTT\5\2\0\0\0\0\1d" + "\62" + (char) publish.length() + publish + "\340\0")
                            .getBytes(ISO_8859_1));
            assertThat(device.getInputStream().readAllBytes()).contains(0x40);
        }
        old.publish(topic, "x".repeat(5 << 20));
        old.publish(topic, "passes");
        link.heal();

        assertThat(payloadsUpTo(moved, "passes")).hasSize(1);
        awaitView("\"deadLetters\":1");
        assertThat(get("/clients/" + encoded(get(path).text("session")) + "/deadletters")
                        .body()
                        .toString())
                .contains("Response Topic");
        old.publish(topic, "x".repeat(5 << 20));
        awaitView("maxPacketSizeInByte");
    }

    @Test
    void carriesABurstOfQos0AndALargeMessageBehindIt() throws Exception {
        Mosquitto server = own(Mosquitto.start("max_queued_messages 0"));
        bothWays(urlOf(server), "");
        Device moved = here().subscribe(all);
        Device old = there(server);

        for (String number : numbers(0, 500)) {
            old.client
                    .publishWith()
                    .topic(topic)
                    .payload(number.getBytes(UTF_8))
                    .send();
        }
        old.publish(topic, "x".repeat(3 << 20));

        assertThat(payloadsUpTo(moved, "499")).isEqualTo(numbers(0, 500));
        assertThat(moved.next().getPayloadAsBytes().length).isEqualTo(3 << 20);
    }

    @Test
    void theOverviewNamesABridgeWhoseServerIsDown() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        server.kill();

        assertThat(bothWays(urlOf(server), "").get("lastFailure").getAsString()).startsWith("Connection refused");
        assertThat(get("/overview").body().toString())
                .contains("bridge " + first + ": not connected: Connection refused");
    }

    @Test
    void logsInWithCertificatesAndKeepsItsSecrets() throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "own");
        authority.issueFor("server", "localhost");
        TestIdentity identity = authority.client("bridge");
        Path users = Files.writeString(folder.resolve("users"), "carrier:" + hashOf("the password") + "\n");
        Mosquitto server = own(Mosquitto.start(
                "allow_anonymous false",
                "password_file " + users,
                "cafile " + authority.file(),
                "certfile " + folder.resolve("server.pem"),
                "keyfile " + folder.resolve("server.key"),
                "require_certificate true"));
        String url = "mqtts://localhost:" + server.address().getPort();
        String login =
                ",'username':'carrier','certificate':" + json(identity.pem()) + ",'key':" + json(identity.keyPem());
        String trusted = ",'trustedCertificates':" + json(Files.readString(authority.file()));

        assertThat(bothWays(url.replace("localhost", "127.0.0.1"), login + trusted)
                        .toString())
                .contains("TLS: ", "127.0.0.1");
        assertThat(bothWays(url, login).toString()).contains("TLS: ", "certification path");
        assertThat(bothWays(url, trusted + ",'password':'wrong'").toString())
                .contains("refuses the connection: not authorized");
        assertThat(bothWays(url, ",'password':'the password'").get("state").getAsString())
                .isEqualTo("connected");

        assertThat(done("POST", path + "/test", "").text("isAccepted")).isEqualTo("true");
        assertThat(get("/forwards").body().toString() + get("/audit").body())
                .contains("\"hasPassword\":true", "\"hasCertificate\":true")
                .doesNotContain(
                        "the password", identity.keyPem().lines().toList().get(1));
    }

    private static String json(String text) {
        return new JsonPrimitive(text).toString();
    }

    /** As {@code mosquitto_passwd -H sha512} writes it. */
    private static String hashOf(String password) throws GeneralSecurityException {
        String salt = "twelve bytes";
        Base64.Encoder base64 = Base64.getEncoder();
        return "$6$" + base64.encodeToString(salt.getBytes(UTF_8)) + '$'
                + base64.encodeToString(MessageDigest.getInstance("SHA-512").digest((password + salt).getBytes(UTF_8)));
    }

    @Test
    void messagesThatEitherSideRefusesBecomeDeadLettersAndHoldUpNoOthers() throws Exception {
        Path rules =
                Files.writeString(folder.resolve("acl"), "topic readwrite " + topic + "\ntopic readwrite +/p2p/#\n");
        Mosquitto server = own(Mosquitto.start("acl_file " + rules, "message_size_limit 100", "max_packet_size 1000"));
        String since = bothWays(urlOf(server), "").get("since").getAsString();
        Device moved = here();
        Device old = there(server).subscribe(topic);

        moved.publish(first + "/denied", "1");
        moved.publish(topic, "x".repeat(200));
        moved.publish(topic, "2", "large property", "x".repeat(1_000));
        moved.publish(topic, "passes");
        assertThat(payloadsUpTo(old, "passes")).hasSize(1);
        moved.subscribe(topic);
        old.publish(first + "/p2p/$share//forward/" + first, "would circle");
        old.publish(topic, "passes too");

        assertThat(payloadsUpTo(moved, "passes too")).hasSize(1);
        awaitView("\"deadLetters\":4");
        String letters = "/clients/" + encoded(get(path).text("session")) + "/deadletters";
        assertThat(get(letters).body().toString())
                .contains("not authorized", "packet too large", "at most 1000", "addresses a forward");
        assertThat(get(path).body().getAsJsonObject("bridge").get("since").getAsString())
                .as("a new connection would repeat messages")
                .isEqualTo(since);

        done("POST", letters + "/redeliver", ""); // each is refused again, and none vanishes
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> get(letters).items().size() == 8);
    }

    @Test
    void aFilterThatIsRemovedEndsAndSoDoesTheSessionOfADeletedBridge() throws Exception {
        Mosquitto server = own(Mosquitto.start());
        String id = bothWays(urlOf(server), "").get("clientId").getAsString();
        done("PUT", path, "{'url':'" + urlOf(server) + "','bridge':{'inbound':['" + topic + "']}}");
        Device moved = here().subscribe(all);
        Device old = there(server);
        old.publish(first + "/other", "left");
        old.publish(topic, "chosen");
        assertThat(payloadsUpTo(moved, "chosen")).hasSize(1);

        done("DELETE", path, "");
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("mqtt-bridge")));
        old.publish(topic, "for the deleted bridge");
        bothWays(urlOf(server), ",'clientId':'" + id + "'");
        old.publish(topic, "new");

        assertThat(payloadsUpTo(moved, "new")).hasSize(1);
    }

    @Test
    void refusesToBridgeTheClusterToItself() {
        assertThat(bothWays("mqtt://127.0.0.1:" + gateway.address().getPort(), "")
                        .toString())
                .contains("disconnected", "leads to this cluster");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "mqtt://u:p@localhost | 'filters':['a'] | without a user",
                "mqtt://localhost/a | 'filters':['a'] | and a path",
                "mqtt://localhost:70000 | 'filters':['a'] | mqtt://HOST:PORT",
                "mqtt://localhost | 'filters':[] | at least one topic filter",
                "mqtt://localhost | 'filters':['a'],'token':'t' | only for HTTP",
                "http://localhost | 'filters':['a'],'bridge':{} | mqtt://",
                "mqtt://localhost | 'filters':['a'],'bridge':{'qos':2} | 0 or 1",
                "mqtt://localhost | 'filters':['a'],'bridge':{'localPrefix':'b'} | end with /",
                "mqtt://localhost | 'filters':['a'],'bridge':{'localPrefix':'b/'} | begins with the localPrefix",
                "mqtt://localhost | 'bridge':{'inbound':['a/#','+/b']} | no overlap with a/#",
                "mqtt://localhost | 'bridge':{'inbound':['$share/g/a']} | No Local",
                "mqtt://localhost | 'bridge':{'inbound':['$SYS/#']} | a localPrefix",
                "mqtt://localhost | 'filters':['a'],'bridge':{'key':'k'} | mqtts://",
                "mqtts://localhost | 'filters':['a'],'bridge':{'key':'k'} | bridge.certificate: contains no certificate",
            })
    void explainsWrongSettings(String url, String rest, String expected) {
        Answer answer = send("PUT", path, "{'url':'" + url + "'," + rest + "}");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body().toString()).contains(expected);
    }
}
