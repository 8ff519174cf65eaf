// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/** A gateway, and three kinds of clients for it. */
public final class GatewayUnderTest implements AutoCloseable {

    private static final int PATIENCE_SECONDS = 20;

    private final Gateway gateway;
    private final String nameServer;
    private final Path home;
    private @Nullable RestApi api;

    private GatewayUnderTest(Gateway gateway, String nameServer, Path home) {
        this.gateway = gateway;
        this.nameServer = nameServer;
        this.home = home;
    }

    /** Starts a gateway with its own metadata in a temporary folder. */
    static GatewayUnderTest beside(String nameServer) {
        return beside(nameServer, Map.of());
    }

    /** @param more more keys, as environment variables, such as those of {@link MetaGroup#keys} */
    static GatewayUnderTest beside(String nameServer, Map<String, String> more) {
        try {
            Path home = Files.createTempDirectory("gateway");
            return new GatewayUnderTest(GatewayExtension.start(nameServer, home, more), nameServer, home);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    InetSocketAddress address() {
        return gateway.mqttAddress();
    }

    InetSocketAddress address(String listener) {
        return gateway.mqttAddress(listener);
    }

    /** The address as Paho takes it. */
    String url() {
        return "tcp://" + address().getAddress().getHostAddress() + ":"
                + address().getPort();
    }

    String nameServer() {
        return nameServer;
    }

    /** A new topic level, which is also a new RocketMQ topic. */
    static String fresh() {
        return "e2e-" + UUID.randomUUID();
    }

    /** A connected HiveMQ client with a new client id. */
    Mqtt3BlockingClient hive() {
        Mqtt3BlockingClient client = hive("hive-" + UUID.randomUUID());
        client.connectWith().cleanSession(true).send();
        return client;
    }

    /** A HiveMQ client that is not connected. */
    Mqtt3BlockingClient hive(String clientId) {
        return Mqtt3Client.builder()
                .identifier(clientId)
                .serverHost(address().getAddress().getHostAddress())
                .serverPort(address().getPort())
                .buildBlocking();
    }

    /** A connected Paho client. */
    MqttClient paho() throws MqttException {
        return paho(options -> {});
    }

    MqttClient paho(Consumer<MqttConnectOptions> changes) throws MqttException {
        MqttClient client = new MqttClient(url(), "paho-" + UUID.randomUUID(), new MemoryPersistence());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(true);
        options.setConnectionTimeout(PATIENCE_SECONDS);
        client.setTimeToWait(PATIENCE_SECONDS * 1_000L);
        changes.accept(options);
        client.connect(options);
        return client;
    }

    /** The sum of the lines in {@code /metrics} that begin with this text; 0 if there is none. */
    double metric(String beginning) throws IOException, InterruptedException {
        return AdminPage.sum(admin("/metrics"), beginning);
    }

    /** The text of a monitoring page. */
    public String admin(String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(adminUri(path)).build(), BodyHandlers.ofString())
                .body();
    }

    /** The token that the gateway creates for its own user. */
    String localToken() {
        try (Stream<Path> files = Files.walk(home)) {
            return Files.readString(files.filter(file -> file.endsWith("admin-token"))
                            .findFirst()
                            .orElseThrow())
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** With the {@link #localToken}. */
    synchronized RestApi api() {
        if (api == null) {
            api = api(localToken());
        }
        return api;
    }

    RestApi api(String token) {
        return new RestApi(gateway.adminAddress().getPort(), token);
    }

    /** Makes AMQP connections that do not recover by themselves. */
    ConnectionFactory amqp() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(address("amqp").getPort());
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    ConnectionFactory amqp(String user, String password) {
        ConnectionFactory factory = amqp();
        factory.setUsername(user);
        factory.setPassword(password);
        return factory;
    }

    URI adminUri(String path) {
        InetSocketAddress admin = gateway.adminAddress();
        return URI.create("http://" + admin.getAddress().getHostAddress() + ":" + admin.getPort() + path);
    }

    @Override
    public void close() {
        gateway.close();
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
