// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.launcher.e2e.AmqpFixture.headersOf;
import static org.apache.rocketmq.mqtt.launcher.e2e.AmqpFixture.next;
import static org.apache.rocketmq.mqtt.launcher.e2e.AmqpFixture.properties;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The default tenant and two others use the same names for queues, exchanges and forwards. */
@SuppressWarnings("NullAway.Init") // the methods before the tests set the fields
final class AmqpTenantsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(AmqpFixture.PATIENCE_SECONDS);
    private static GatewayUnderTest gateway;

    private final String name = GatewayUnderTest.fresh();
    private final List<Connection> connections = new ArrayList<>();
    private Team plain;
    private Team acme;
    private Team other;
    private List<Team> teams;

    /** A device and a service of one tenant. They send its name as their payload. */
    private final class Team {
        final String tenant;
        final Device device;
        final Channel channel;
        final List<String> returned = new CopyOnWriteArrayList<>();

        Team(String tenant, String listener) throws Exception {
            this.tenant = tenant;
            device = new Device(gateway.address(listener), "car", false);
            channel = open(tenant);
            channel.addReturnListener(back -> returned.add(back.getExchange() + " " + back.getRoutingKey()));
        }

        void publish(String exchange, String key, BasicProperties.Builder properties) throws Exception {
            channel.basicPublish(exchange, key, true, properties.build(), tenant.getBytes(UTF_8));
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        }

        BlockingQueue<Delivery> consume(String queue) throws IOException {
            BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
            channel.basicConsume(queue, true, (tag, delivery) -> received.add(delivery), tag -> {});
            return received;
        }

        void declare(String queue, Map<String, Object> arguments) throws IOException {
            channel.queueDeclare(queue, true, false, false, arguments);
        }

        /** Exchange, key and body of all messages of a queue. */
        List<String> drain(String queue) throws IOException {
            List<String> all = new ArrayList<>();
            for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
                all.add(got.getEnvelope().getExchange() + " "
                        + got.getEnvelope().getRoutingKey() + " " + new String(got.getBody(), UTF_8));
            }
            return all;
        }

        String query() {
            return tenant.equals("/") ? "" : "?tenant=" + tenant;
        }
    }

    private interface Request {
        void send(Channel channel) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(),
                Map.of(
                        "MQTT_AMQP_PORT",
                        "0",
                        "MQTT_LISTENERS",
                        "acme=tcp://127.0.0.1:0?tenant=acme, acme2=tcp://127.0.0.1:0?tenant=acme2"));
        api("PUT", "/tenants/acme", "{'adoptTopics':true}");
        api("PUT", "/tenants/acme2", "{'adoptTopics':true}");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void connect() throws Exception {
        plain = new Team("/", "mqtt");
        acme = new Team("acme", "acme");
        other = new Team("acme2", "acme2");
        teams = List.of(plain, acme, other);
    }

    @AfterEach
    void disconnect() {
        teams.forEach(each -> each.device.close());
        connections.forEach(Connection::abort);
    }

    private Channel open(String virtualHost) throws Exception {
        ConnectionFactory factory = gateway.amqp();
        factory.setVirtualHost(virtualHost);
        factory.setChannelRpcTimeout((int) PATIENCE.toMillis());
        Connection connection = factory.newConnection();
        connections.add(connection);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    private static HttpResponse<String> call(String method, String path, String json) throws Exception {
        return gateway.api().send(method, path, json.replace('\'', '"'));
    }

    private static void api(String method, String path, String json) throws Exception {
        HttpResponse<String> response = call(method, path, json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    void amqTopicHasTheDevicesOfItsTenant() throws Exception {
        for (Team each : teams) {
            each.declare(name, Map.of());
            each.channel.queueBind(name, "amq.topic", each == plain ? "*.up.#" : "#");
            each.channel.queueBind(name, "amq.topic", "*.up.1");
            each.device.subscribe(name + "/down");
        }
        for (Team each : teams) {
            each.device.publish(name + "/up/1", each.tenant);
            each.device.publish(name + ".up/1", each.tenant);
        }

        for (Team each : teams) {
            BlockingQueue<Delivery> received = each.consume(name);
            Delivery first = next(received);
            assertThat(first.getEnvelope().getRoutingKey()).isEqualTo(name + ".up.1");
            assertThat(headersOf(first))
                    .containsEntry("originMqttTopic", name + "/up/1")
                    .containsEntry("clientId", "car");
            assertThat(List.of(first, next(received)))
                    .allSatisfy(got -> assertThat(got.getBody()).asString(UTF_8).isEqualTo(each.tenant));
            each.publish("amq.topic", name + ".down", properties());
            assertThat(each.device.nextText()).isEqualTo(name + "/down " + each.tenant);
            each.channel.queueDelete(name);
        }
    }

    @Test
    void aDottedBindingTakesOnlyTheTopicsOfItsTenant() throws Exception {
        for (Team each : teams) {
            each.declare(name, Map.of());
            each.channel.queueBind(name, "amq.topic", "*." + name + ".#");
        }
        for (Team each : teams) {
            each.device.publish("a." + name + "/1", each.tenant);
        }

        for (Team each : teams) {
            assertThat(each.drain(name)).containsExactly("amq.topic a." + name + "/1 " + each.tenant);
        }
    }

    @Test
    void exchangesAndReturnsFollowOnlyTheBindingsOfTheirTenant() throws Exception {
        String rest = name + "-rest";
        plain.channel.exchangeDeclare(name, "fanout");
        acme.channel.exchangeDeclare(name, "topic");
        other.channel.exchangeDeclare(rest, "fanout");
        other.channel.exchangeDeclare(name, "direct", false, false, Map.of("alternate-exchange", rest));
        acme.channel.exchangeBind("amq.fanout", name, "a.*");
        for (Team each : teams) {
            each.declare(name, Map.of());
        }
        acme.channel.queueBind(name, "amq.fanout", "");
        other.channel.queueBind(name, rest, "");
        acme.declare(rest, Map.of());

        for (Team each : teams) {
            each.publish(name, "a.1", properties());
            each.publish(name, "b", properties().headers(Map.of("CC", List.of("c"))));
            each.publish("", rest, properties());
        }

        assertThat(plain.returned).containsExactly(name + " a.1", name + " b", " " + rest);
        assertThat(acme.returned).containsExactly(name + " b");
        assertThat(other.returned).containsExactly(" " + rest);
        assertThat(plain.drain(name)).isEmpty();
        assertThat(acme.drain(name)).containsExactly(name + " a.1 acme");
        assertThat(acme.drain(rest)).containsExactly(" " + rest + " acme");
        assertThat(other.drain(name)).containsExactly(name + " a.1 acme2", name + " b acme2");

        plain.channel.exchangeDelete(name, true);
        other.channel.exchangeDelete(name);
        acme.publish(name, "a.2", properties());
        assertThat(acme.drain(name)).containsExactly(name + " a.2 acme");
        assertThatThrownBy(() -> acme.channel.exchangeDeclarePassive(rest))
                .hasStackTraceContaining("no exchange '" + rest + "'");
    }

    @Test
    void deadLettersStayInTheirTenantWithLocalNames() throws Exception {
        String dead = name + "-dead";
        for (Team each : teams) {
            each.channel.exchangeDeclare(dead, "fanout");
            each.declare(dead, Map.of());
            each.channel.queueBind(dead, dead, "");
            each.declare(name, Map.of("x-dead-letter-exchange", dead, "x-message-ttl", 1));
        }
        for (Team each : teams) {
            each.publish("", name, properties());
        }

        for (Team each : teams) {
            GetResponse letter =
                    await().atMost(PATIENCE).until(() -> each.channel.basicGet(dead, true), Objects::nonNull);
            assertThat(letter.getBody()).asString(UTF_8).isEqualTo(each.tenant);
            assertThat(letter.getProps().getHeaders().get("x-first-death-queue"))
                    .hasToString(name);
            assertThat(letter.getProps().toString()).doesNotContain("tenant");
            assertThat(each.drain(dead)).isEmpty();
        }
    }

    @Test
    void exclusiveQueuesAndRepliesBelongToOneTenant() throws Exception {
        for (Team each : teams) {
            each.channel.queueDeclare(name, false, true, true, Map.of());
        }

        BlockingQueue<Delivery> replies = acme.consume("amq.rabbitmq.reply-to");
        acme.publish("", name, properties().replyTo("amq.rabbitmq.reply-to"));
        String replyTo = next(acme.consume(name)).getProperties().getReplyTo();
        for (Team each : List.of(plain, other, acme)) {
            each.publish("", replyTo, properties());
        }

        assertThat(replyTo).startsWith("amq.gen.");
        assertThat(next(replies).getBody()).asString(UTF_8).isEqualTo("acme");
        assertThat(List.of(plain.returned, other.returned)).containsOnly(List.of(" " + replyTo));
    }

    @Test
    void refusesTheQualifiedNamesOfGateways() throws Exception {
        String foreign = "$tenant:acme2/x";
        List<Request> requests = List.of(
                channel -> channel.queueDeclare(foreign, true, false, false, Map.of()),
                channel -> channel.basicGet("$ten\nant:acme2/x", true),
                channel -> channel.exchangeDeclare(foreign, "direct"),
                channel -> channel.exchangeDeclare(name, "direct", false, false, Map.of("alternate-exchange", foreign)),
                channel -> channel.queueDeclare(name, true, false, false, Map.of("x-dead-letter-exchange", foreign)),
                channel -> channel.queueBind(name, "amq.topic", "$tenant:acme2.#"),
                publishing(foreign, "x", properties()),
                publishing("amq.topic", foreign, properties()),
                publishing("amq.topic", "$delayed/1/" + foreign, properties()),
                publishing("", "amq.reply-topic.%24tenant%3Aacme2.x", properties()),
                publishing("amq.topic", "x", properties().headers(Map.of("BCC", List.of(foreign)))),
                publishing("amq.topic", "x", properties().replyTo("amq.topic/" + foreign)));

        for (Team each : List.of(plain, acme)) {
            for (Request request : requests) {
                Channel channel = each.channel.getConnection().createChannel();
                assertThatThrownBy(() -> request.send(channel))
                        .hasStackTraceContaining("reply-code=406")
                        .hasStackTraceContaining("$tenant: is for gateways");
            }
        }
        assertThatThrownBy(() -> publishing("", foreign, properties()).send(open("MQTT")))
                .hasStackTraceContaining("$tenant: is for gateways");
    }

    private static Request publishing(String exchange, String key, BasicProperties.Builder properties) {
        return channel -> {
            channel.confirmSelect();
            channel.basicPublish(exchange, key, properties.build(), new byte[0]);
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        };
    }

    @Test
    void aForwardSendsTheLocalNamesOfItsTenant() throws Exception {
        BlockingQueue<JsonObject> events = new LinkedBlockingQueue<>();
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (body.length > 0) {
                events.add(AmqpFixture.json(body));
            }
            exchange.sendResponseHeaders(body.length > 0 ? 200 : 405, -1);
            exchange.close();
        });
        receiver.start();
        String path = "/forwards/" + name + acme.query();
        try {
            api(
                    "PUT",
                    path,
                    "{'url':'http://127.0.0.1:" + receiver.getAddress().getPort()
                            + "','filters':['#'],'mode':'structured'}");
            for (Team each : List.of(plain, other, acme)) {
                each.device.publish(name + "/1", each.tenant);
            }

            JsonObject event = next(events);
            assertThat(List.of("source", "subject", "mqttclient", "data"))
                    .map(field -> event.get(field).getAsString())
                    .containsExactly("/forwards/" + name, name + "/1", "car", "acme");
            api("DELETE", path, "");
        } finally {
            receiver.stop(0);
        }
    }

    /** The listener of the other tenant serves as the other server. */
    @Test
    void aBridgeCarriesOnlyTheMessagesOfItsTenant() throws Exception {
        String path = "/forwards/" + name + acme.query();
        api(
                "PUT",
                path,
                "{'url':'mqtt://127.0.0.1:" + gateway.address("acme2").getPort() + "','filters':['" + name
                        + "/out'],'bridge':{'inbound':['" + name + "/in']}}");
        plain.device.subscribe(name + "/in");
        acme.device.subscribe(name + "/in");
        other.device.subscribe(name + "/out");

        plain.device.publish(name + "/out", "stays");
        acme.device.publish(name + "/out", "leaves");
        other.device.publish(name + "/in", "enters");

        assertThat(other.device.nextText()).isEqualTo(name + "/out leaves");
        assertThat(acme.device.nextText()).isEqualTo(name + "/in enters");
        plain.device.publish(name + "/in", "own");
        assertThat(plain.device.nextText()).isEqualTo(name + "/in own");
        api("DELETE", path, "");
    }

    @Test
    void theRulesOfATenantSeeItsLocalNames() throws Exception {
        String rules = "/rules/stored" + acme.query();
        api("PUT", rules, "{'text':'deny both topic=" + name + "/#\\ndeny purge queue=" + name + "\\nallow both'}");
        for (Team each : teams) {
            each.declare(name, Map.of());
        }
        other.channel.queueBind(name, "amq.topic", name + ".1");
        other.channel.queuePurge(name);

        assertThatThrownBy(() -> open("acme").queueBind(name, "amq.topic", name + ".1"))
                .hasStackTraceContaining("to subscribe to " + name + "/1");
        assertThatThrownBy(
                        () -> publishing("amq.topic", name + ".1", properties()).send(open("acme")))
                .hasStackTraceContaining("to publish to " + name + "/1");
        assertThatThrownBy(() -> open("acme").queuePurge(name))
                .hasStackTraceContaining("to purge queue '" + name + "'");
        api("PUT", rules, "{'text':''}");
    }

    @Test
    void aNewTenantInheritsNothingOfADeletedOne() throws Exception {
        api("PUT", "/tenants/brief", "{'adoptTopics':true}");
        Channel before = open("brief");
        before.exchangeDeclare(name, "fanout");
        before.queueDeclare(name, true, false, false, Map.of("x-dead-letter-exchange", name));
        before.queueBind(name, "amq.fanout", "");

        api("DELETE", "/tenants/brief", "");
        await().atMost(PATIENCE.multipliedBy(2))
                .until(() -> call("GET", "/tenants/brief", "").statusCode() == 404);
        assertThat(call("PUT", "/tenants/brief", "").statusCode()).isEqualTo(409);
        api("PUT", "/tenants/brief", "{'adoptTopics':true}");

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(before.isOpen()).isFalse());
        assertThatThrownBy(() -> publishing(name, "", properties()).send(open("brief")))
                .hasStackTraceContaining("no exchange");
        assertThatThrownBy(() -> open("brief").queueDeclarePassive(name)).hasStackTraceContaining("no queue");
    }
}
