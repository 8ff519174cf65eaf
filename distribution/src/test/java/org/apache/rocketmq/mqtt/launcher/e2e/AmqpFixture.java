// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.mqtt.server.util.Tools;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.util.FileSystemUtils;

/** One gateway with AMQP listeners and access rules for all tests, and a device and a service for each. */
@ExtendWith(AmqpFixture.Start.class)
@SuppressWarnings("NullAway.Init") // Start sets the fields
abstract class AmqpFixture {

    static final int PATIENCE_SECONDS = 30;
    static final String USER = "service";
    static final String SECRET = "the-secret-key-of-these-tests";

    private static final String RULES = """
            deny both user=service topic=closed/#
            deny both user=service topic=$amqp/amq.default/closed/#
            deny both user=service topic=$amqp/guarded/closed/#
            deny both user=service topic=plant.7/#
            allow subscribe topic=$SYS/brokers/+/clients/#
            allow replay
            allow both
            """;

    static GatewayUnderTest gateway;
    static TestAuthority authority;

    final String first = GatewayUnderTest.fresh();
    final String deviceId = GatewayUnderTest.fresh();
    Device device;
    Channel channel;

    private final List<Connection> connections = new ArrayList<>();

    static final class Start implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(Start.class, key -> start(), AutoCloseable.class);
        }

        private static AutoCloseable start() {
            try {
                Path folder = Files.createTempDirectory("amqp");
                authority = TestAuthority.in(folder, "root");
                TlsFiles files = authority.server("gateway").write(folder, "gateway");
                Path rules = Files.writeString(folder.resolve("acl.conf"), RULES);
                gateway = GatewayUnderTest.beside(
                        RocketMqUnderTest.nameServer(),
                        Map.ofEntries(
                                Map.entry("MQTT_AMQP_PORT", "0"),
                                Map.entry("MQTT_AMQP_TLS_PORT", "0"),
                                Map.entry("MQTT_AUTH", "x509,hmac,anonymous"),
                                Map.entry("MQTT_X509_AS", "user"),
                                Map.entry("MQTT_USERNAME", USER),
                                Map.entry("MQTT_SECRET_KEY", SECRET),
                                Map.entry("MQTT_ACL_FILE", rules.toString()),
                                Map.entry(
                                        "MQTT_TLS_CERTIFICATE",
                                        files.certificate().toString()),
                                Map.entry("MQTT_TLS_KEY", files.key().toString()),
                                Map.entry("MQTT_TLS_CLIENT_AUTH", "optional"),
                                Map.entry("MQTT_TLS_CLIENT_CA", authority.file().toString())));
                return () -> {
                    gateway.close();
                    FileSystemUtils.deleteRecursively(folder);
                };
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @BeforeEach
    void connectClients() throws Exception {
        device = new Device(gateway, deviceId, false);
        channel = open(factory());
    }

    @AfterEach
    void closeClients() {
        device.close();
        connections.forEach(Connection::abort);
    }

    static ConnectionFactory factory() throws GeneralSecurityException {
        ConnectionFactory factory = gateway.amqp(USER, Tools.macSignature("amqp", SECRET));
        factory.setChannelRpcTimeout(PATIENCE_SECONDS * 1_000);
        return factory;
    }

    /** A channel with confirms, on a new connection that ends with the test. */
    Channel open(ConnectionFactory factory) throws Exception {
        Connection connection = factory.newConnection();
        connections.add(connection);
        Channel opened = connection.createChannel();
        opened.confirmSelect();
        return opened;
    }

    /** Consumes a new queue with one binding to {@code amq.topic}. */
    BlockingQueue<Delivery> subscribe(String key) throws IOException {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", key);
        return consume(queue, Map.of());
    }

    BlockingQueue<Delivery> consume(String queue, Map<String, Object> arguments) throws IOException {
        BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
        channel.basicConsume(queue, true, arguments, (tag, delivery) -> received.add(delivery), tag -> {});
        return received;
    }

    void publish(String exchange, String key, BasicProperties.Builder properties, String body) throws Exception {
        channel.basicPublish(exchange, key, properties.build(), body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(PATIENCE_SECONDS * 1_000L);
    }

    /** Replaces the channel, which the refusal has closed. */
    void assertRefused(int code, ThrowingCallable request) throws Exception {
        assertThatThrownBy(request).hasStackTraceContaining("reply-code=" + code);
        channel = open(factory());
    }

    /** Takes all messages of a queue. */
    List<String> drain(String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
            bodies.add(new String(got.getBody(), UTF_8));
        }
        return bodies;
    }

    static BasicProperties.Builder properties() {
        return new BasicProperties.Builder();
    }

    static <T> T next(BlockingQueue<T> received) throws InterruptedException {
        return Objects.requireNonNull(received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), "no message");
    }

    static Map<String, String> headersOf(Delivery delivery) {
        Map<String, String> texts = new HashMap<>();
        delivery.getProperties().getHeaders().forEach((name, value) -> texts.put(name, value.toString()));
        return texts;
    }

    static JsonObject json(byte[] body) {
        return JsonParser.parseString(new String(body, UTF_8)).getAsJsonObject();
    }

    static JsonObject api(String method, String path) throws Exception {
        return api(method, path, "");
    }

    static JsonObject api(String method, String path, String json) throws Exception {
        return JsonParser.parseString(gateway.api().done(method, path, json)).getAsJsonObject();
    }
}
