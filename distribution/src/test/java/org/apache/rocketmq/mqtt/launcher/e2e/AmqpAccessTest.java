// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.Delivery;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** AMQP connections have the TLS, authentication, rules, bans and events of MQTT clients. */
final class AmqpAccessTest extends AmqpFixture {

    private static ConnectionFactory encrypted(@Nullable TestIdentity certificate) throws Exception {
        ConnectionFactory factory = factory();
        factory.setHost("localhost");
        factory.setPort(gateway.address("amqps").getPort());
        factory.useSslProtocol(authority.trusting(certificate));
        factory.setSaslConfig(certificate == null ? DefaultSaslConfig.PLAIN : DefaultSaslConfig.EXTERNAL);
        return factory;
    }

    @Test
    void checksPasswordsOverTls() throws Exception {
        ConnectionFactory factory = encrypted(null);
        assertPublishesAs(USER, factory);

        factory.setPassword("wrong");
        assertThatThrownBy(() -> open(factory)).isInstanceOf(AuthenticationFailureException.class);
    }

    @Test
    void takesTheUserFromTheCertificate() throws Exception {
        assertPublishesAs("billing", encrypted(authority.client("billing")));
    }

    private void assertPublishesAs(String user, ConnectionFactory factory) throws Exception {
        channel = open(factory);
        BlockingQueue<Delivery> queue = subscribe(first);
        publish("amq.topic", first, properties().userId(user), "");
        assertThat(next(queue).getProperties().getUserId()).isEqualTo(user);
        assertRefused(406, () -> publish("amq.topic", first, properties().userId("other"), ""));
    }

    @Test
    void appliesRulesToEachWayToATopic() throws Exception {
        assertRefused(403, () -> subscribe("closed.*"));
        assertRefused(403, () -> channel.queueDeclare("closed.jobs", true, false, false, null));
        assertRefused(403, () -> publish("amq.topic", "closed.a", properties(), ""));
        assertRefused(403, () -> publish("", "amq.reply-topic.closed.a", properties(), ""));
    }

    @Test
    void appliesRulesToTheBindingsOfOtherUsers() throws Exception {
        Channel other = open(encrypted(authority.client("other")));
        other.queueDeclare(first, true, false, false, null);
        other.queueBind(first, "amq.topic", "closed.#");

        assertRefused(403, () -> consume(first, Map.of()));
        assertRefused(403, () -> channel.basicGet(first, true));
        assertRefused(403, () -> channel.queueUnbind(first, "amq.topic", "closed.#"));
    }

    @Test
    void appliesRulesToABindingThatFollowsTheConsumer() throws Exception {
        Channel other = open(encrypted(authority.client("other")));
        other.queueDeclare(first, true, false, false, null);
        BlockingQueue<Delivery> received = consume(first, Map.of());
        other.queueBind(first, "amq.topic", first);
        other.queueBind(first, "amq.topic", "closed." + first);
        BlockingQueue<String> closed = new LinkedBlockingQueue<>();
        channel.addShutdownListener(cause -> closed.add(cause.toString()));

        device.publish(first, "1");
        assertThat(next(received).getBody()).containsExactly('1');
        device.publish("closed/" + first, "2");

        assertThat(next(closed)).contains("reply-code=403");
        assertThat(received).isEmpty();
        assertThat(other.basicGet(first, true).getBody()).containsExactly('2');
    }

    @Test
    void aForbiddenResponseTopicDoesNotCloseTheChannelOfTheService() throws Exception {
        BlockingQueue<Delivery> requests = subscribe(first);
        device.subscribe("closed/" + first).subscribe(first + "/last");
        device.client
                .publishWith()
                .topic(first)
                .responseTopic("closed/" + first)
                .send();
        Delivery request = next(requests);

        publish("", request.getProperties().getReplyTo(), properties(), "answer");
        publish("amq.topic", String.valueOf(headersOf(request).get("x-reply-to-topic")), properties(), "answer");
        publish("amq.topic", first + ".last", properties(), "last");

        assertThat(Device.payloadOf(device.next())).isEqualTo("last");
    }

    @Test
    void aBanEndsAndRefusesConnections() throws Exception {
        ConnectionFactory factory = encrypted(authority.client(first));
        Connection banned = open(factory).getConnection();

        assertThat(api("PUT", "/bans/user/" + first).get("disconnected").getAsInt())
                .isOne();

        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> !banned.isOpen());
        assertThatThrownBy(() -> open(factory)).isInstanceOf(AuthenticationFailureException.class);
        api("DELETE", "/bans/user/" + first);
        assertThat(open(factory).isOpen()).isTrue();
    }

    @Test
    void reportsAndListsConnections() throws Exception {
        BlockingQueue<Delivery> events = subscribe("$SYS.brokers.*.clients.#");
        Connection connection = open(encrypted(authority.client(first))).getConnection();

        JsonObject connected = nextOfUser(events);
        String id = connected.get("clientid").getAsString();
        assertThat(connected.get("proto_name").getAsString()).isEqualTo("AMQP");
        assertThat(api("GET", "/clients/" + id).toString()).contains("AMQP 0-9-1", first);
        connection.close();

        JsonObject disconnected = nextOfUser(events);
        assertThat(disconnected.get("clientid").getAsString()).isEqualTo(id);
        assertThat(disconnected.get("reason").getAsString()).isEqualTo("normal");
    }

    private JsonObject nextOfUser(BlockingQueue<Delivery> events) throws InterruptedException {
        JsonObject event;
        do {
            event = json(next(events).getBody());
        } while (!event.get("username").getAsString().equals(first));
        return event;
    }
}
