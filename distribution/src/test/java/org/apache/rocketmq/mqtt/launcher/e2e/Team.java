// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.jspecify.annotations.Nullable;

/** A tenant with one user who may do everything, and its clients of all kinds. For one thread. */
final class Team {
    static final String USER = "anna";
    static final String PASSWORD = "password";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    final String name;
    private final GatewayUnderTest gateway;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Map<String, Device> devices = new HashMap<>();

    /** Creates the tenant, unless its name is {@code default}. Earlier tests may have left topics in its namespace. */
    Team(GatewayUnderTest gateway, String name) {
        this.gateway = gateway;
        this.name = name;
        if (!isDefault()) {
            send("PUT", "/tenants/" + name, "{\"adoptTopics\":true}").join();
        }
        api("PUT", "/users/" + USER, "{\"password\":\"" + PASSWORD + "\"}");
        api(
                "PUT",
                "/rules/stored",
                "{\"text\":\"allow subscribe topic=$SYS/brokers/#\\nallow replay\\nallow both\\n\"}");
    }

    private boolean isDefault() {
        return name.equals("default");
    }

    String login() {
        return isDefault() ? USER : name + ':' + USER;
    }

    void api(String method, String path, String body) {
        request(method, path, body).join();
    }

    /** Calls the REST API within the tenant. */
    CompletableFuture<String> request(String method, String path, String body) {
        return send(method, isDefault() ? path : path + (path.contains("?") ? '&' : '?') + "tenant=" + name, body);
    }

    private CompletableFuture<String> send(String method, String path, String body) {
        return gateway.api().start(method, path, body).thenApply(RestApi::bodyOf);
    }

    private Mqtt5ClientBuilder builder(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverAddress(gateway.address())
                .simpleAuth()
                .username(login())
                .password(PASSWORD.getBytes(UTF_8))
                .applySimpleAuth();
    }

    private <T extends AutoCloseable> T kept(T client) {
        clients.add(client);
        return client;
    }

    /** Connects at the first call. */
    Device device(String id) {
        return devices.computeIfAbsent(id, first -> kept(new Device(builder(id), false)));
    }

    Device storedDevice(String id) {
        return kept(new Device(builder(id), true));
    }

    Device webSocket(String id) {
        return kept(new Device(
                builder(id)
                        .serverAddress(gateway.address("mqtt-ws"))
                        .webSocketConfig()
                        .serverPath("mqtt")
                        .applyWebSocketConfig(),
                false));
    }

    PacketClient socket() throws IOException {
        return kept(new PacketClient(gateway.address().getPort()));
    }

    Channel amqp() throws Exception {
        ConnectionFactory factory = gateway.amqp(USER, PASSWORD);
        factory.setVirtualHost(isDefault() ? "/" : name);
        Connection connection = factory.newConnection();
        clients.add(connection::abort);
        return connection.createChannel();
    }

    private @Nullable String namespace() {
        return isDefault() ? null : name;
    }

    @SuppressWarnings("deprecation") // the namespace that is part of the topic's name, as in RocketMQ 4.9
    DefaultMQProducer producer() throws MQClientException {
        DefaultMQProducer producer =
                new DefaultMQProducer(namespace(), GatewayUnderTest.fresh(), RocketMqUnderTest.service());
        SdkClients.start(producer, gateway.nameServer());
        clients.add(() -> SdkClients.inBackground(producer::shutdown));
        return producer;
    }

    /** The bodies of all messages in a RocketMQ topic. */
    @SuppressWarnings("deprecation") // as above
    Callable<String> consumer(String topic) throws MQClientException {
        DefaultLitePullConsumer consumer =
                new DefaultLitePullConsumer(namespace(), GatewayUnderTest.fresh(), RocketMqUnderTest.service());
        consumer.setNamesrvAddr(gateway.nameServer());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        clients.add(() -> SdkClients.inBackground(consumer::shutdown));
        consumer.assign(await().atMost(PATIENCE)
                .ignoreException(MQClientException.class)
                .until(() -> consumer.fetchMessageQueues(topic), queues -> !queues.isEmpty()));
        Queue<MessageExt> unread = new ArrayDeque<>();
        return () -> {
            if (unread.isEmpty()) {
                unread.addAll(consumer.poll(PATIENCE.toMillis()));
            }
            return new String(unread.remove().getBody(), UTF_8);
        };
    }

    static Callable<String> next(BlockingQueue<String> received) {
        return () -> Objects.requireNonNull(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "no message");
    }

    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
        devices.clear();
    }

    @Override
    public String toString() {
        return name;
    }
}
