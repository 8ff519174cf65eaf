// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Folders;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.users.UsersFile;
import org.apache.rocketmq.mqtt.meta.restore.RemovalNote;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttSecurityException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore does not bring back the users and tokens that were removed since the backup. */
final class RestoreRemovalsTest {

    private static final String PASSWORD = "secret";
    private static final String NEW_USER = "{\"password\":\"" + PASSWORD + "\"}";

    @TempDir
    private Path folder;

    private Path home;
    private UsersFile users;

    @BeforeEach
    void createHome() throws IOException {
        home = folder.resolve("home");
        users = new UsersFile(Files.createDirectories(home.resolve("conf")).resolve("users"));
        addToFile("in-file");
        addToFile("leaves-file");
    }

    @Test
    @Tag("slow")
    void theFirstStartRemovesThemAgainAlsoAfterASecondRestore() throws Exception {
        Path tokens = home.resolve("conf/api-tokens");
        AtomicFile.writeSecret(tokens, ("script viewer " + Token.hashOf("of-the-file") + "\n").getBytes(UTF_8));
        String kept;
        String deleted;
        Path backup;
        try (Gateway gateway = start(Map.of())) {
            change(gateway, "PUT", "/users/stays", NEW_USER);
            change(gateway, "PUT", "/users/removed", NEW_USER);
            kept = createToken(gateway, "kept");
            deleted = createToken(gateway, "deleted");
            assertThat(accepts(gateway, "of-the-file")).isTrue();
            backup = backup(home, "first");
            change(gateway, "DELETE", "/users/removed", "");
            change(gateway, "DELETE", "/tokens/deleted", "");
            users.delete("leaves-file");
            AtomicFile.writeSecret(tokens, "# none\n".getBytes(UTF_8));
        }

        for (int restores = 0; restores < 2; restores++) {
            assertThat(restore(backup, home))
                    .filteredOn(line -> !line.startsWith("restored "))
                    .singleElement()
                    .asString()
                    .contains("user removed", "user leaves-file", "token deleted", "token script");
        }

        try (Gateway gateway = start(Map.of())) {
            assertThat(List.of("stays", "in-file")).allMatch(user -> logsIn(gateway, user));
            assertThat(List.of("removed", "leaves-file")).noneMatch(user -> logsIn(gateway, user));
            assertThat(accepts(gateway, kept)).isTrue();
            assertThat(accepts(gateway, deleted)).isFalse();
            assertThat(accepts(gateway, "of-the-file")).isFalse();
        }
        assertThat(RemovalNote.isIn(home.resolve("data/meta"))).isFalse();
    }

    @Test
    @Tag("slow")
    void aSeparateMemberAndItsGatewayEachApplyTheirOwn() throws Exception {
        Path memberHome = folder.resolve("member");
        String address = FreePorts.address();
        Map<String, String> cluster = Map.of(
                "MQTT_META_ADDR", address, "MQTT_CLUSTER_SECRET", "the secret of a test", "MQTT_CS_RPC_PORT", "0");
        Map<String, String> keys = Map.of(
                "MQTT_SELF_ADDRESS", address,
                "MQTT_CLUSTER_SECRET", "the secret of a test",
                "MQTT_META_EXPORTER_PORT", "0");
        MemberSettings settings = MemberSettings.load(memberHome.resolve("conf"), memberHome, keys);
        Path ofMember;
        Path ofGateway;
        try (MetaMain _ = MetaMain.start(settings);
                Gateway gateway = start(cluster)) {
            change(gateway, "PUT", "/users/stays", NEW_USER);
            change(gateway, "PUT", "/users/removed", NEW_USER);
            ofMember = backup(memberHome, "member");
            ofGateway = backup(home, "gateway");
            change(gateway, "DELETE", "/users/removed", "");
            users.delete("leaves-file");
        }

        assertThat(restore(ofMember, memberHome)).anyMatch(line -> line.endsWith("user removed"));
        assertThat(restore(ofGateway, home)).anyMatch(line -> line.endsWith("user leaves-file"));

        try (MetaMain _ = MetaMain.start(settings)) {
            await().atMost(2, MINUTES).until(() -> !RemovalNote.isIn(memberHome.resolve("data/meta")));
            try (Gateway gateway = start(cluster)) {
                assertThat(List.of("stays", "in-file")).allMatch(user -> logsIn(gateway, user));
                assertThat(List.of("removed", "leaves-file")).noneMatch(user -> logsIn(gateway, user));
            }
        }
    }

    @Test
    void aFileOfAnotherInstallationOrOfAnOlderBackupOrWithoutContentRemovesNoUser() throws IOException {
        Path token = Files.createDirectories(home.resolve("data/node")).resolve("admin-token");
        Files.writeString(token, "first");
        Path older = backup(home, "older");
        addToFile("later");
        Path younger = backup(home, "younger");

        restore(older, home);
        assertThat(restore(younger, home)).as("after an older backup").allMatch(line -> line.startsWith("restored "));

        Files.write(home.resolve("conf/users"), new byte[0]);
        assertThat(restore(younger, home)).as("without content").allMatch(line -> line.startsWith("restored "));

        users.delete("later");
        Files.writeString(token, "second");
        assertThat(restore(younger, home)).as("another installation").allMatch(line -> line.startsWith("restored "));
        assertThat(RemovalNote.isIn(home.resolve("data/node"))).isFalse();
    }

    @Test
    void damagedMetadataIsReportedAndReplaced() throws IOException {
        Files.writeString(
                Files.createDirectories(home.resolve("data/meta/raft")).resolve("log"), "log");
        Path backup = backup(home, "first");
        Files.writeString(home.resolve("data/meta/group"), "id=damaged");

        assertThat(restore(backup, home)).anyMatch(line -> line.contains("data/meta cannot be read"));
        assertThat(home.resolve("data/meta/group")).doesNotExist();
    }

    private void addToFile(String user) throws IOException {
        users.put(user, PasswordHash.of(Host.system(), PASSWORD.getBytes(UTF_8)));
    }

    private Gateway start(Map<String, String> keys) {
        Map<String, String> all = new HashMap<>(keys);
        all.put("MQTT_AUTH", "file");
        return Gateway.start(Settings.load(home.resolve("conf"), home, TestEnvironment.ofGateway(all)));
    }

    private static Folders foldersOf(Path home) {
        Folders folders = new Folders();
        folders.configuration = home.resolve("conf");
        folders.home = home;
        return folders;
    }

    private Path backup(Path of, String name) throws IOException {
        Path file = folder.resolve(name + ".zip");
        var _ = Backup.write(file, foldersOf(of), Map.of());
        return file;
    }

    private static List<String> restore(Path backup, Path into) throws IOException {
        return Restore.run(backup, foldersOf(into), Map.of(), false);
    }

    private static boolean logsIn(Gateway gateway, String user) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(user);
        options.setPassword(PASSWORD.toCharArray());
        try (MqttClient client =
                new MqttClient("tcp://" + Listening.text(gateway.mqttAddress()), user, new MemoryPersistence())) {
            client.connect(options);
            client.disconnect();
            return true;
        } catch (MqttSecurityException refused) {
            return false;
        } catch (MqttException e) {
            throw new AssertionError(e);
        }
    }

    private String createToken(Gateway gateway, String name) throws Exception {
        return JsonParser.parseString(change(gateway, "PUT", "/tokens/" + name, "{\"role\":\"viewer\"}"))
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    private static boolean accepts(Gateway gateway, String token) throws Exception {
        int status = send(gateway, token, "GET", "/clients", "").statusCode();
        assertThat(status).isIn(200, 401);
        return status == 200;
    }

    private String change(Gateway gateway, String method, String path, String body) throws Exception {
        String token = Files.readString(home.resolve("data/node/admin-token")).strip();
        HttpResponse<String> answer = send(gateway, token, method, path, body);
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
        return answer.body();
    }

    private static HttpResponse<String> send(Gateway gateway, String token, String method, String path, String body)
            throws Exception {
        URI uri = URI.create("http://" + Listening.text(gateway.adminAddress()) + "/api/v1" + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}
