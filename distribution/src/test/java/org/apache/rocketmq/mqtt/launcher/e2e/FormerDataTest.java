// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.apache.rocketmq.mqtt.launcher.e2e.FormerMqtt5Writer.SHOWN;
import static org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.properties;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.auth.ScramClient;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.launcher.FormerBackup;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.e2e.PacketClient.Packet;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/**
 * Opens metadata and messages that an earlier build stored, and delivers all waiting messages. The earlier gateway was
 * killed while clients were connected. {@link FormerDataWriter}, {@link FormerMqtt5Writer},
 * {@link FormerFleetWriter}, {@link FormerFormat5Writer} and {@link FormerFormat6Writer} created the data.
 */
final class FormerDataTest {

    private static final String DEVICE = "device";
    private static final String SECRET = "secret";

    private int port;

    @Test
    void opensAllDataOfA5cdf23(@TempDir Path home) throws Exception {
        open("/former/data-of-a5cdf23.zip", home, gateway -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"d44a9946", "9dc8cae3"})
    void opensAllDataOfALaterRelease(String release, @TempDir Path home) throws Exception {
        open("/former/data-of-" + release + ".zip", home, gateway -> hasDataOfLaterReleases(gateway, home));
    }

    @Test
    @Tag("slow")
    void opensAllDataOf9dc8cae3AfterItsMoveToFurtherGroupsAndTheirRestore(@TempDir Path home) throws Exception {
        FormerFolder.unpack("/former/data-of-9dc8cae3.zip", home);
        try (DividedMetadata groups = new DividedMetadata(home, 2)) {
            groups.divide(Files.readString(home.resolve("data/node/name")).strip());
            groups.backUpAndRestore();
            open(home, groups.keys(), gateway -> hasDataOfLaterReleases(gateway, home));
        }
    }

    @Test
    void opensAllDataOfEca2db2a(@TempDir Path home) throws Exception {
        FormerFolder.unpack("/former/data-of-eca2db2a.zip", home);
        openFormat4(home);
    }

    @Test
    @Tag("slow")
    void restoresABackupOfEca2db2a(@TempDir Path home) throws Exception {
        restore("/former/data-of-eca2db2a.zip", home);
        openFormat4(home);
    }

    @Test
    void opensAllDataOf10e85994(@TempDir Path home) throws Exception {
        FormerFolder.unpack("/former/data-of-10e85994.zip", home);
        openFormat5(home, gateway -> {});
        assertFormat(home, DataFormat.NEWEST);
    }

    @Test
    @Tag("slow")
    void restoresABackupOf10e85994ToTheFormatOf7b9975c0(@TempDir Path home) throws Exception {
        restore("/former/data-of-10e85994.zip", home);
        setCompatibleWith("6", home);
        openFormat5(home, gateway -> {});
        assertFormat(home, 6);
    }

    @Test
    void opensAllDataOf7b9975c0(@TempDir Path home) throws Exception {
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", home);
        openFormat6(home);
        assertFormat(home, DataFormat.NEWEST);
    }

    @Test
    void restoresABackupOf7b9975c0AndKeepsItsFormat(@TempDir Path home) throws Exception {
        restore("/former/data-of-7b9975c0.zip", home);
        setCompatibleWith("6", home);
        openFormat6(home);
        assertFormat(home, 6);
    }

    /** The entries that the tables lack are applied with the rules of format 5, before the gateway joins. */
    @Test
    @Tag("slow")
    void opensDataOf7b9975c0InFormat5WithUnappliedEntries(@TempDir Path home) throws Exception {
        FormerFolder.unpack("/former/data-of-7b9975c0-in-format-5.zip", home);
        assertFormat(home, 5);
        setCompatibleWith("6", home);
        openFormat5(home, gateway -> readsForwardsOfModeLegacy(gateway, home));
        assertFormat(home, 6);
    }

    @Test
    @Tag("slow")
    void restoresABackupOf7b9975c0InFormat5(@TempDir Path home) throws Exception {
        restore("/former/data-of-7b9975c0-in-format-5.zip", home);
        setCompatibleWith("none", home);
        openFormat5(home, gateway -> readsForwardsOfModeLegacy(gateway, home));
        assertFormat(home, DataFormat.NEWEST);
    }

    private static void setCompatibleWith(String format, Path home) throws IOException {
        Path file = home.resolve("conf/service.conf");
        String others = Files.readString(file).replaceAll("(?m)^compatibleWith=.*\\n", "");
        Files.writeString(file, others + "compatibleWith=" + format + "\n");
    }

    private static void assertFormat(Path home, int format) throws IOException {
        assertThat(Files.readAllLines(home.resolve("data/meta/group"))).contains("format=" + format);
    }

    /** Replaces the configuration and the metadata by those of the backup. */
    private static void restore(String resource, Path home) throws IOException {
        FormerFolder.unpack(resource, home);
        FileSystemUtils.deleteRecursively(home.resolve("conf"));
        FileSystemUtils.deleteRecursively(home.resolve("data"));
        assertThat(FormerBackup.restore(home.resolve("backup.zip"), home)).isNotEmpty();
    }

    private void openFormat6(Path home) throws Exception {
        openFormat5(home, gateway -> {
            new FormerFormat6Checks(gateway).run();
            readsForwardsOfModeLegacy(gateway, home);
        });
    }

    private void openFormat5(Path home, Checks rest) throws Exception {
        FormerFormat5Checks.readsTheStoredFields(home);
        open(home, Map.of("MQTT_AMQP_PORT", "0"), gateway -> {
            hasDataOfLaterReleases(gateway, home);
            new FormerFleetChecks(gateway, home).run();
            new FormerFormat5Checks(gateway, home).run();
            rest.run(gateway);
        });
    }

    private void openFormat4(Path home) throws Exception {
        open(home, Map.of("MQTT_AMQP_PORT", "0"), gateway -> {
            hasDataOfLaterReleases(gateway, home);
            new FormerFleetChecks(gateway, home).run();
        });
    }

    private void hasDataOfLaterReleases(Gateway gateway, Path home) throws Exception {
        resumesSessionsOfMqtt5();
        deliversTheBacklogOfAGroup();
        acceptsAScramUser();
        appliesBansAndTokens(gateway, home);
    }

    private static void readsForwardsOfModeLegacy(Gateway gateway, Path home) throws IOException {
        RestApi api = RestApi.of(gateway, home);
        assertThat(modeAndBatchSize("single", api)).isEqualTo("structured 1");
        assertThat(modeAndBatchSize("several", api)).isEqualTo("batched 20");
    }

    private static String modeAndBatchSize(String name, RestApi api) {
        JsonObject forward =
                JsonParser.parseString(api.done("GET", "/forwards/" + name, "")).getAsJsonObject();
        return forward.get("mode").getAsString() + " " + forward.get("batchSize");
    }

    private interface Checks {
        void run(Gateway gateway) throws Exception;
    }

    private void open(String resource, Path home, Checks rest) throws Exception {
        FormerFolder.unpack(resource, home);
        open(home, Map.of(), rest);
    }

    /** Checks what the data of all builds has, and then the rest. */
    private void open(Path home, Map<String, String> keys, Checks rest) throws Exception {
        try (EmbeddedProcess rocketMq = new EmbeddedProcess(home.resolve("rocketmq")).withRocksDb()) {
            rocketMq.start();
            Map<String, String> environment = new HashMap<>(keys);
            environment.putAll(Map.of(
                    "MQTT_NAMESRV_ADDR",
                    rocketMq.namesrvAddr(),
                    "MQTT_BIND_ADDRESS",
                    "127.0.0.1",
                    "MQTT_MQTT_PORT",
                    "0",
                    "MQTT_EXPORTER_PORT",
                    "0"));
            try (Gateway gateway = Gateway.start(Settings.load(home.resolve("conf"), home, environment))) {
                port = gateway.mqttAddress().getPort();
                willIsPublished();
                storesAnInterruptedPublishOnce();
                deliversWaitingMessages();
                deliversRetainedMessages();
                appliesUsersAndRules();
                rest.run(gateway);
            }
        }
    }

    private void willIsPublished() throws IOException {
        try (PacketClient watcher = resumed("watcher")) {
            assertThat(watcher.receive().text()).isEqualTo("PUBLISH qos=1 gone/lamp the lamp is gone");
        }
    }

    /** The client sends PUBLISH again, because it did not receive PUBREC. */
    private void storesAnInterruptedPublishOnce() throws IOException {
        try (PacketClient publisher = resumed("interrupted")) {
            publisher.send(Bytes.publishAgain("data/x", "6", 2, 7));
            assertThat(publisher.receiveUntil("PUBCOMP"::equals)).containsExactly("PUBREC", "PUBCOMP");
        }
    }

    /** Expects messages 1 to 8 in order, without the acknowledged ones. Message 9 shows that none arrives twice. */
    private void deliversWaitingMessages() throws IOException {
        try (PacketClient atQos1 = resumed("at-qos-1");
                PacketClient atQos2 = resumed("at-qos-2");
                PacketClient publisher = new PacketClient(port)) {
            Packet release = atQos2.receive();
            assertThat(release.text()).isEqualTo("PUBREL");
            assertThat(release.id()).isEqualTo(FormerDataWriter.ID_OF_MESSAGE_2);
            atQos2.answer(release);
            List<String> atLeastOnce = atQos1.receiveUntil(text -> text.endsWith(" 8"));
            List<String> exactlyOnce = atQos2.receiveUntil(text -> text.endsWith(" 8"));
            receiveNextAtQos0(publisher);
            atLeastOnce.addAll(atQos1.receiveUntil(text -> text.endsWith(" 9")));
            exactlyOnce.addAll(atQos2.receiveUntil(text -> text.endsWith(" 9")));

            assertThat(atLeastOnce)
                    .containsExactly(
                            "PUBLISH qos=1 again data/x 2",
                            "PUBLISH qos=1 again data/x 3",
                            "PUBLISH qos=1 data/x 4",
                            "PUBLISH qos=1 data/x 5",
                            "PUBLISH qos=1 data/x 6",
                            "PUBLISH qos=1 data/x 7",
                            "PUBLISH qos=1 data/x 8",
                            "PUBLISH qos=1 data/x 9");
            exactlyOnce.removeIf("PUBREL"::equals);
            assertThat(exactlyOnce)
                    .containsExactly(
                            "PUBLISH qos=2 again data/x 3",
                            "PUBLISH qos=2 data/x 4",
                            "PUBLISH qos=2 data/x 5",
                            "PUBLISH qos=2 data/x 6",
                            "PUBLISH qos=1 data/x 7",
                            "PUBLISH qos=1 data/x 8",
                            "PUBLISH qos=2 data/x 9");
        }
    }

    /** Connects now, because the gateway passes on messages 7 and 8, of a service, only after its start. */
    private void receiveNextAtQos0(PacketClient publisher) throws IOException {
        try (PacketClient atQos0 = resumed("at-qos-0")) {
            publisher.begin("publisher", DEVICE, SECRET);
            publisher.publish("data/x", "9");
            assertThat(atQos0.receive().text()).isEqualTo("PUBLISH qos=0 data/x 9");
        }
    }

    private void deliversRetainedMessages() throws IOException {
        try (PacketClient reader = new PacketClient(port)) {
            reader.begin("reader", DEVICE, SECRET);
            assertThat(reader.subscribe("kept/#", 1)).isEqualTo("SUBACK 1");
            assertThat(reader.receive().text()).isEqualTo("PUBLISH qos=1 retained kept/replaced new");
            assertThat(reader.subscribe("é/#", 1)).isEqualTo("SUBACK 1");
            assertThat(reader.receive().text()).isEqualTo("PUBLISH qos=1 retained é/kept in the default topic");
        }
    }

    private void appliesUsersAndRules() throws IOException {
        try (PacketClient stranger = new PacketClient(port);
                PacketClient guest = new PacketClient(port)) {
            assertThat(stranger.begin("stranger", DEVICE, "guessed")).isEqualTo("CONNACK 4");
            assertThat(guest.begin("guest-1", "guest", "other")).isEqualTo("CONNACK 0");
            assertThat(guest.subscribe("open/guest-1/x", 1)).isEqualTo("SUBACK 1");
            assertThat(guest.subscribe("open/guest-2/x", 1)).isEqualTo("SUBACK -128");
        }
    }

    private void resumesSessionsOfMqtt5() throws IOException {
        try (PacketClient watcher = resumed5("watcher-5");
                PacketClient session = resumed5("five")) {
            assertThat(watcher.receive().text()).isEqualTo("PUBLISH qos=1 gone-5/lamp " + SHOWN + " gone");

            List<String> received = session.receiveUntil(text -> text.endsWith(" 4"));
            if (!received.remove("PUBREL")) {
                assertThat(session.receiveUntil("PUBREL"::equals)).containsExactly("PUBREL");
            }
            assertThat(received)
                    .containsExactly(
                            "PUBLISH qos=1 again five/x " + SHOWN + " 2",
                            "PUBLISH qos=2 again five/x " + SHOWN + " 3",
                            "PUBLISH qos=1 retained five/x " + SHOWN + " 4");

            FormerMqtt5Writer.publish(session, 1, false, "five/x", properties(), "not for its publisher");
            FormerMqtt5Writer.publish(watcher, 1, false, "five/x", properties(), "5");
            assertThat(session.receive().text()).isEqualTo("PUBLISH qos=1 five/x subscription=7 5");

            assertThat(FormerMqtt5Writer.subscribe(watcher, "five/#", 1)).isEqualTo("SUBACK 1");
            assertThat(watcher.receive().text()).isEqualTo("PUBLISH qos=1 retained five/x " + SHOWN + " 4");
        }
    }

    /** A member with a new client ID gets all jobs that were not acknowledged. */
    private void deliversTheBacklogOfAGroup() throws IOException {
        try (PacketClient worker = new PacketClient(port)) {
            worker.resume5("worker-2", DEVICE, SECRET);
            assertThat(FormerMqtt5Writer.subscribe(worker, "$share/workers/jobs/#", 1))
                    .isEqualTo("SUBACK 1");
            assertThat(worker.receiveUntil(text -> text.endsWith(" 4")))
                    .containsExactly(
                            "PUBLISH qos=1 jobs/x subscription=7 2",
                            "PUBLISH qos=1 jobs/x " + SHOWN + " 3",
                            "PUBLISH qos=1 jobs/x subscription=7 4");
        }
    }

    private void acceptsAScramUser() throws IOException {
        ScramClient scram = new ScramClient("alice", "wonderland");
        try (PacketClient client = new PacketClient(port)) {
            String challenge = client.connect5(0x02, scram(scram.first()), Bytes.text("alice-1"));
            assertThat(challenge).startsWith("AUTH data=");
            client.send(Bytes.frame(
                    0xF0, Bytes.bytes(0x18), scram(scram.last(challenge.replaceAll("^AUTH data=| method=.*", "")))));
            assertThat(client.receive().text()).isEqualTo("CONNACK 0");
        }
    }

    private static byte[] scram(String data) {
        return properties(Bytes.bytes(0x15), Bytes.text("SCRAM-SHA-256"), Bytes.bytes(0x16), Bytes.text(data));
    }

    private void appliesBansAndTokens(Gateway gateway, Path home) throws IOException, InterruptedException {
        try (PacketClient client = new PacketClient(port)) {
            assertThat(client.begin("outlaw", DEVICE, SECRET)).isEqualTo("CONNACK 5");
        }
        String viewer = Files.readString(home.resolve("viewer-token")).strip();
        HttpResponse<String> bans = get(gateway, "/bans", viewer);
        assertThat(bans.statusCode()).isEqualTo(200);
        assertThat(bans.body()).contains("outlaw", "mallory", "192.0.2.1", "2099-01-01T00:00:00Z");
        assertThat(get(gateway, "/tokens", viewer).statusCode())
                .as("only for admins")
                .isEqualTo(403);
    }

    private static HttpResponse<String> get(Gateway gateway, String path, String token)
            throws IOException, InterruptedException {
        return new RestApi(gateway.adminAddress().getPort(), token).send("GET", path, "");
    }

    private PacketClient resumed5(String clientId) throws IOException {
        PacketClient client = new PacketClient(port);
        assertThat(client.resume5(clientId, DEVICE, SECRET)).as(clientId).isEqualTo("CONNACK session present 0");
        return client;
    }

    private PacketClient resumed(String clientId) throws IOException {
        PacketClient client = new PacketClient(port);
        assertThat(client.resume(clientId, DEVICE, SECRET)).as(clientId).isEqualTo("CONNACK session present 0");
        return client;
    }
}
