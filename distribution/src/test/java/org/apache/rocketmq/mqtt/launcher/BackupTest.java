// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.users.UsersFile;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands {@code backup} and {@code restore}. */
final class BackupTest {

    @TempDir
    private Path folder;

    private Path home;
    private Path other;
    private Path backup;

    @BeforeEach
    void createHomes() throws IOException {
        home = folder.resolve("home");
        Files.createDirectories(home.resolve("conf"));
        other = Files.createDirectories(folder.resolve("other"));
        backup = folder.resolve("backup.zip");
    }

    @Test
    @Tag("slow")
    void backupOfARunningGatewayRestoresSessionsUsersAndTokensOnAnotherHost() throws Exception {
        Files.writeString(home.resolve("conf/service.conf"), "auth=file\nusersFile=data/users\n");
        new UsersFile(Files.createDirectory(home.resolve("data")).resolve("users"))
                .put("alice", PasswordHash.of(Host.system(), "secret".getBytes(UTF_8)));
        String topic = "backup" + UUID.randomUUID().toString().substring(0, 8) + "/a";
        String token;
        try (Gateway gateway = start(home);
                MqttClient device = client(gateway, "device")) {
            device.connect(alice());
            device.subscribe(topic, 1);
            device.disconnect();
            token = createToken(gateway);
            send(request(gateway, "/users/bob", localToken())
                    .PUT(HttpRequest.BodyPublishers.ofString("{\"password\":\"p\"}")));
            send(request(gateway, "/rules/stored", localToken())
                    .PUT(HttpRequest.BodyPublishers.ofString("{\"text\":\"deny both topic=closed\\nallow both\"}")));

            assertThat(run(new BackupMain(), home)).isZero();
            assertThat(run(new RestoreMain(), home))
                    .as("while the gateway runs")
                    .isEqualTo(5);
        }
        assertThat(Files.getPosixFilePermissions(backup)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        assertThat(run(new RestoreMain(), other)).isZero();

        assertThat(other.resolve("data/node/name")).hasSameTextualContentAs(home.resolve("data/node/name"));
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (Gateway gateway = start(other);
                MqttClient sender = client(gateway, "sender");
                MqttClient device = client(gateway, "device")) {
            assertThat(send(request(gateway, "/clients/device", token)).body()).contains(topic);
            assertThat(send(request(gateway, "/users", localToken())).body()).contains("bob");
            assertThat(send(request(gateway, "/rules/decision?client=c&action=publish&topic=closed", token))
                            .body())
                    .contains("Denied by line 1 of the stored rules");
            sender.connect(alice());
            sender.publish(topic, "backlog".getBytes(UTF_8), 1, false);
            sender.disconnect();
            device.setCallback(new MqttCallback() {
                @Override
                public void messageArrived(String name, MqttMessage message) {
                    received.add(new String(message.getPayload(), UTF_8));
                }

                @Override
                public void connectionLost(Throwable cause) {
                    received.add(cause.toString());
                }

                @Override
                public void deliveryComplete(IMqttDeliveryToken delivery) {}
            });
            assertThat(device.connectWithResult(alice()).getSessionPresent()).isTrue();
            assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("backlog");
            device.disconnect();
        }
    }

    @Test
    void restoreKeepsWhatItReplaces() throws IOException {
        write(home, "conf/connect.conf", "maxConn=1");
        write(home, "ext/plugin.jar", "classes");
        write(home, "data/meta/raft/log", "old log");
        assertThat(run(new BackupMain(), home)).isZero();
        assertThat(run(new BackupMain(), home)).as("the file exists").isEqualTo(1);
        write(other, "conf/connect.conf", "maxConn=mistake");
        write(other, "data/meta/state/CURRENT", "new tables");

        assertThat(run(new RestoreMain(), other)).isZero();

        assertThat(other.resolve("conf/connect.conf")).hasContent("maxConn=1");
        assertThat(other.resolve("ext/plugin.jar")).hasContent("classes");
        assertThat(other.resolve("data/meta/raft/log")).hasContent("old log");
        assertThat(other.resolve("data/meta/state")).doesNotExist();
        assertThat(other)
                .isDirectoryRecursivelyContaining("glob:**/conf/connect.conf.before-restore-*")
                .isDirectoryRecursivelyContaining("glob:**/meta/before-restore-*/state/CURRENT");
    }

    @Test
    void restoreKeepsALaterRevocationListAndReplacesADamagedOne() throws IOException {
        TestAuthority authority = TestAuthority.in(home.resolve("conf"), "devices");
        Path list = authority.revoke("devices");
        String ofBackup = Files.readString(list);
        assertThat(run(new BackupMain(), home)).isZero();
        String later = Files.readString(authority.revoke("devices", authority.client("stolen")));

        assertThat(run(new RestoreMain(), home)).isZero();
        assertThat(list).hasContent(later);

        Files.writeString(list, later.substring(0, later.length() / 2));
        assertThat(run(new RestoreMain(), home)).isZero();
        assertThat(list).hasContent(ofBackup);
    }

    @Test
    void hasTheFilesOfTheHomeBesideTheSettingsOfTheInstallation() throws IOException {
        Path installation = folder.resolve("installation");
        write(installation, "conf/connect.conf", "maxConn=1");
        write(installation, "conf/acl.conf", "# the sample");
        write(home, "conf/acl.conf", "deny both");
        write(home, "conf/tls/plant.pem", "certificate");
        String settings = installation.resolve("conf").toString();
        assertThat(Commands.run(new BackupMain(), "--conf", settings, "--home", home.toString(), backup.toString()))
                .isZero();

        assertThat(run(new RestoreMain(), other)).isZero();

        assertThat(other.resolve("conf/connect.conf")).hasContent("maxConn=1");
        assertThat(other.resolve("conf/acl.conf")).hasContent("deny both");
        assertThat(other.resolve("conf/tls/plant.pem")).hasContent("certificate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compatibleWith=5", "queueKeepSeconds=600"})
    void worksWithALineThatAGatewayNowRefuses(String line) throws IOException {
        write(home, "conf/service.conf", line);
        write(home, "data/meta/raft/log", "log");
        assertThat(run(new BackupMain(), home)).isZero();

        assertThat(run(new RestoreMain(), other)).isZero();

        assertThat(other.resolve("conf/service.conf")).hasContent(line);
        assertThat(other.resolve("data/meta/raft/log")).hasContent("log");
    }

    @Test
    void anotherMemberKeepsItsConfiguration() throws IOException {
        write(home, "conf/meta.conf", "selfAddress=127.0.0.1:1");
        write(home, "data/meta/raft/log", "log");
        write(other, "conf/meta.conf", "selfAddress=127.0.0.1:2\nmetaDirectory=disk");
        assertThat(run(new BackupMain(), home)).isZero();

        assertThat(run(new RestoreMain(), other, "--metadata-only")).isZero();

        assertThat(other.resolve("disk/raft/log")).hasContent("log");
        assertThat(other.resolve("conf/meta.conf")).content().contains("127.0.0.1:2");
    }

    @Test
    void backupOfANodeFailsIfItsMetadataIsElsewhere() throws IOException {
        write(home, "conf/service.conf", "clusterNodes=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3");
        assertThat(run(new BackupMain(), home)).isEqualTo(1);
        assertThat(backup).doesNotExist();

        write(home, "data/meta/raft/log", "log");
        assertThat(run(new BackupMain(), home)).isZero();
    }

    @Test
    void damagedBackupChangesNothing() throws IOException {
        write(home, "conf/connect.conf", "maxConn=1");
        assertThat(run(new BackupMain(), home)).isZero();
        byte[] whole = Files.readAllBytes(backup);

        Files.write(backup, Arrays.copyOf(whole, whole.length - 30));
        assertThat(run(new RestoreMain(), other)).isEqualTo(1);

        whole[30 + "conf/connect.conf".length() + 3] ^= 1; // in the content of the first entry
        Files.write(backup, whole);
        assertThat(run(new RestoreMain(), other)).isEqualTo(1);

        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(backup))) {
            zip.setComment(Backup.COMMENT);
            zip.putNextEntry(new ZipEntry("conf/../outside"));
        }
        assertThat(run(new RestoreMain(), other)).isEqualTo(1);

        assertThat(other).isEmptyDirectory();
    }

    private int run(Object command, Path in, String... options) {
        Stream<String> words =
                Stream.of("--conf", in.resolve("conf").toString(), "--home", in.toString(), backup.toString());
        return Commands.run(command, Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    private static void write(Path in, String name, String content) throws IOException {
        Files.createDirectories(in.resolve(name).getParent());
        Files.writeString(in.resolve(name), content);
    }

    private static Gateway start(Path in) {
        return Gateway.start(Settings.load(in.resolve("conf"), in, TestEnvironment.ofGateway(Map.of("MQTT_AUTH", ""))));
    }

    private static MqttClient client(Gateway gateway, String id) throws MqttException {
        return new MqttClient("tcp://" + Listening.text(gateway.mqttAddress()), id, new MemoryPersistence());
    }

    private static MqttConnectOptions alice() {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false);
        options.setUserName("alice");
        options.setPassword("secret".toCharArray());
        return options;
    }

    private String localToken() throws IOException {
        return Files.readString(home.resolve("data/node/admin-token")).strip();
    }

    private String createToken(Gateway gateway) throws Exception {
        HttpResponse<String> answer = send(request(gateway, "/tokens/grafana", localToken())
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString("{\"role\": \"viewer\"}")));
        return JsonParser.parseString(answer.body())
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    private static HttpRequest.Builder request(Gateway gateway, String path, String token) {
        return HttpRequest.newBuilder(URI.create("http://" + Listening.text(gateway.adminAddress()) + "/api/v1" + path))
                .header("Authorization", "Bearer " + token);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> answer =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
        return answer;
    }
}
