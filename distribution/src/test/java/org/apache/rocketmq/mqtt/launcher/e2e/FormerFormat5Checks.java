// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerFormat5Writer.RESERVED_ID;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.springframework.util.FileSystemUtils;

/** Checks what format 5 added to the data of {@link FormerDataTest}. {@link FormerFormat5Writer} created it. */
final class FormerFormat5Checks {

    private static final String SECRET = "secret";

    private final int port;
    private final RestApi api;

    FormerFormat5Checks(Gateway gateway, Path home) throws IOException {
        this.port = gateway.mqttAddress().getPort();
        this.api = RestApi.of(gateway, home);
    }

    /** Reads the fields that clients cannot see. It uses a copy, because a claim changes the metadata. */
    static void readsTheStoredFields(Path home) throws IOException, InterruptedException {
        Path copy = home.resolve("copy-of-meta");
        FileSystemUtils.copyRecursively(home.resolve("data/meta"), copy);
        String node = Files.readString(home.resolve("data/node/name")).strip();
        MetaSettings.Timing neverExpires =
                new MetaSettings.Timing(Duration.ofDays(36_500), Duration.ofSeconds(10), Duration.ZERO, 1_000);
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Metadata metadata = Metadata.embedded(
                        MetaSettings.alone(copy).with(neverExpires), node, "", new CountingMeters(), scheduler)) {
            metadata.start(Duration.ofSeconds(60));
            for (String client : List.of("at-entry", "behind-entry")) {
                assertThat(stateOf(client, metadata).knownEntries().values())
                        .as(client)
                        .singleElement()
                        .satisfies(byBroker ->
                                assertThat(byBroker.get("broker-a").offset()).isZero());
            }
            for (String client : List.of("id-used", "id-unused")) {
                SessionState state = stateOf(client, metadata);
                assertThat(state.inflight()).as(client).isEmpty();
                assertThat(SessionField.RESERVED_ID.valuesIn(state).values())
                        .as(client)
                        .singleElement()
                        .matches(value -> value % 65_536 == RESERVED_ID);
            }
            List<AccessStore.Row> rules = metadata.access()
                    .listAll(AccessStore.RULES, AccessStore.RULES + "/", new ArrayList<>())
                    .toCompletableFuture()
                    .join();
            assertThat(rules)
                    .anyMatch(row -> row.name().equals(AccessStore.NEW_RULES))
                    .anyMatch(row -> row.name().startsWith(AccessStore.FORMER_RULES)
                            && row.value().contains("carol/#"));
        }
    }

    private static SessionState stateOf(String client, Metadata metadata) {
        return metadata.sessions()
                .claim(Claims.of(new ClientId(client), false, null))
                .toCompletableFuture()
                .join()
                .state();
    }

    void run() throws IOException {
        try (PacketClient publisher = new PacketClient(port)) {
            assertThat(publisher.begin("publisher-of-serials", "device", SECRET))
                    .isEqualTo("CONNACK 0");
            continuesBehindKnownEntries(publisher);
            repeatsAnUnrecordedMessageWithItsReservedId();
            retiresAnUnusedId(publisher);
        }
        appliesARuleWithAnExpression();
        keepsTheOptionsOfABridge();
    }

    private void continuesBehindKnownEntries(PacketClient publisher) throws IOException {
        try (PacketClient atEntry = resumed("at-entry");
                PacketClient behindEntry = resumed("behind-entry")) {
            assertThat(behindEntry.receive().text()).isEqualTo("PUBLISH qos=1 known/behind-entry 2");
            publisher.publish("known/at-entry", "2");
            assertThat(atEntry.receive().text()).isEqualTo("PUBLISH qos=1 known/at-entry 2");
        }
    }

    /** Only the property {@code mqttSerial} of the stored message connects it with the reservation. */
    private void repeatsAnUnrecordedMessageWithItsReservedId() throws IOException {
        try (PacketClient session = resumed("id-used")) {
            Packet again = session.receive();
            assertThat(again.text()).isEqualTo("PUBLISH qos=2 again serial/used 4");
            assertThat(again.id()).isEqualTo(RESERVED_ID);
        }
    }

    private void retiresAnUnusedId(PacketClient publisher) throws IOException {
        try (PacketClient session = resumed("id-unused")) {
            for (int number = 1; number <= RESERVED_ID; number++) {
                publisher.publish("serial/unused", "of another series");
                Packet message = session.receive();
                assertThat(message.text()).isEqualTo("PUBLISH qos=2 serial/unused of another series");
                assertThat(message.id()).isNotEqualTo(RESERVED_ID);
                session.answer(message);
                Packet release = session.receive();
                assertThat(release.text()).isEqualTo("PUBREL");
                assertThat(release.id()).isEqualTo(message.id());
                session.answer(release);
            }
        }
    }

    private void appliesARuleWithAnExpression() throws IOException {
        try (PacketClient matching = new PacketClient(port);
                PacketClient other = new PacketClient(port)) {
            assertThat(matching.begin("meter-7", "carol", SECRET)).isEqualTo("CONNACK 0");
            assertThat(matching.subscribe("meters/x", 1)).isEqualTo("SUBACK 1");
            assertThat(other.begin("meter-x", "carol", SECRET)).isEqualTo("CONNACK 0");
            assertThat(other.subscribe("meters/x", 1)).isEqualTo("SUBACK -128");
        }
    }

    private void keepsTheOptionsOfABridge() {
        JsonObject bridge = JsonParser.parseString(api.done("GET", "/forwards/relay", ""))
                .getAsJsonObject()
                .getAsJsonObject("bridge");
        assertThat(bridge.get("relay").getAsBoolean()).isTrue();
        assertThat(bridge.get("queueQos0").getAsBoolean()).isFalse();
    }

    private PacketClient resumed(String clientId) throws IOException {
        PacketClient client = new PacketClient(port);
        assertThat(client.resume(clientId, "device", SECRET)).as(clientId).isEqualTo("CONNACK session present 0");
        return client;
    }
}
