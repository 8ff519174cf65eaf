// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Two gateways behind a front. Each test begins with rules that allow everything, and has its own topics. */
@SuppressWarnings("NullAway.Init") // start sets the fields
abstract class AccessFixture {

    static final String PASSWORD = "password";
    /** The user whom the rules deny something. */
    static final String USER = "limited";

    static final String SERVICE = "service";

    private static final String PARENT = GatewayUnderTest.fresh();

    static FrontUnderTest front;
    static GatewayUnderTest gateway;
    static GatewayUnderTest other;
    private static MetaGroup metadata;

    final String id = GatewayUnderTest.fresh();
    final String all = PARENT + '/' + id + "/#";
    final String secret = all.replace("#", "secret");
    final String open = all.replace("#", "open");
    PacketClient service;

    private final List<AutoCloseable> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        metadata = MetaGroup.start(folder, 1, Map.of());
        Map<String, String> keys = new HashMap<>(metadata.keys());
        keys.putAll(Map.of(
                "MQTT_AUTH",
                "file",
                "MQTT_USERS_FILE",
                Files.createFile(folder.resolve("users")).toString(),
                "MQTT_AMQP_PORT",
                "0",
                "MQTT_RETRY_INTERVAL_SECONDS",
                "1",
                "MQTT_MAX_RETRY_TIME",
                "1"));
        front = new FrontUnderTest(keys);
        gateway = startGateway(0);
        other = startGateway(1);
        addUser(USER);
        addUser(SERVICE);
    }

    private static GatewayUnderTest startGateway(int number) {
        Map<String, String> keys = front.keysOf(number);
        keys.remove("MQTT_FRONT_GATEWAYS"); // so that it has direct clients too
        return GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), keys);
    }

    @AfterAll
    static void stop() {
        front.close();
        other.close();
        gateway.close();
        metadata.close();
    }

    @BeforeEach
    void allowEverything() throws Exception {
        rules();
        service = connect(SERVICE);
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    static void addUser(String name) {
        admin("PUT", "/users/" + name, "{\"password\":\"" + PASSWORD + "\"}");
    }

    /** Returns when both gateways have the rules. What they do not deny is allowed. */
    static void rules(String... lines) {
        admin(
                "PUT",
                "/rules/stored",
                "{\"text\":" + new JsonPrimitive(String.join("\n", lines) + "\nallow replay\nallow both\n") + "}");
    }

    void denySecret() {
        rules("deny both user=" + USER + "* topic=" + secret);
    }

    static CompletableFuture<HttpResponse<String>> request(String token, String method, String path, String body) {
        return gateway.api(token).start(method, path, body);
    }

    static JsonObject admin(String method, String path, String body) {
        return JsonParser.parseString(gateway.api().done(method, path, body)).getAsJsonObject();
    }

    /** The rules of {@link #denySecret} apply to it. */
    String operatorToken() {
        return admin("PUT", "/tokens/" + USER + id, "{\"role\":\"operator\"}")
                .get("token")
                .getAsString();
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(FrontUnderTest.PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    /** Runs a step, and waits until a counter of the first gateway shows its effect. */
    static void counted(String metric, Executable step) throws Throwable {
        double before = gateway.metric(metric);
        step.execute();
        eventually(() -> gateway.metric(metric) > before);
    }

    PacketClient socket(int port) throws IOException {
        PacketClient client = new PacketClient(port);
        clients.add(client);
        return client;
    }

    PacketClient socket(GatewayUnderTest at) throws IOException {
        return socket(at.address().getPort());
    }

    PacketClient connect(String user) throws IOException {
        PacketClient client = socket(gateway);
        assertThat(client.begin(GatewayUnderTest.fresh(), user, PASSWORD)).isEqualTo("CONNACK 0");
        return client;
    }

    static PacketClient subscribed(PacketClient client, String... filters) throws IOException {
        for (String filter : filters) {
            assertThat(client.subscribe(filter, 1)).isEqualTo("SUBACK 1");
        }
        return client;
    }

    /** A message on the open topic would come after all that the subscriber could get. */
    void assertGetsNothing(PacketClient subscriber) throws IOException {
        service.publish(open, "end");
        assertThat(subscriber.receiveUntil(text -> text.endsWith(" end"))).hasSize(1);
    }

    Channel amqp(String user) throws Exception {
        Connection connection = gateway.amqp(user, PASSWORD).newConnection();
        clients.add(connection::abort);
        return connection.createChannel();
    }
}
