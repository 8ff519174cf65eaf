// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;

/** Writes a history by hand. Each call takes a millisecond. */
final class Story {
    private long now;
    private final List<Disturbance> faults = new ArrayList<>();
    final History history = new History(() -> now += SECOND / 1000);
    final Checks checks;
    final Connection publisher = connect(Profile.of("publisher", Profile.Protocol.MQTT3, 0, 0));

    Story() {
        this(Duration.ZERO);
    }

    Story(Duration drainWillDelay) {
        checks = new Checks(
                history,
                new Limits(
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(30),
                        drainWillDelay,
                        3,
                        1,
                        Set.of("firstLevel"),
                        32,
                        20,
                        false,
                        false),
                () -> faults);
    }

    void pass(int seconds) {
        now += seconds * SECOND;
    }

    void passMillis(int millis) {
        now += millis * SECOND / 1000;
    }

    void fault(Disturbance.Kind kind, int gateway, int seconds) {
        faults.add(new Disturbance(kind, gateway, ANY, history.now(), now + seconds * SECOND));
    }

    void cut(int gateway, int other, int seconds) {
        faults.add(new Disturbance(Disturbance.Kind.PEER_CUT, gateway, other, history.now(), now + seconds * SECOND));
    }

    Connection connect(Profile client) {
        Connection connection = history.newConnection(client, client.home());
        connection.accepted = history.now();
        history.newSession(client).attach(connection);
        return connection;
    }
    /** A persistent session at gateway 1. */
    Connection subscriber(String filter, int qos) {
        return subscriber(Profile.Protocol.MQTT3, filter, qos);
    }

    Connection subscriber(Profile.Protocol protocol, String filter, int qos) {
        Connection connection = connect(Profile.of("c" + history.sessions.size(), protocol, 1, Profile.LASTING));
        session(connection).subscribe(filter, qos, connection, history.now()).granted = history.now();
        return connection;
    }
    /** The client continues at gateway 2. */
    Connection reconnect(Connection old, Connection.End how, int awaySeconds) {
        old.end(how, history.now());
        pass(awaySeconds);
        Connection connection = history.newConnection(old.client, 2);
        connection.accepted = history.now();
        connection.sessionPresent = true;
        session(old).attach(connection);
        return connection;
    }

    Message publish(String topic, int qos) {
        Message message = history.newMessage(Message.Origin.CLIENT, "publisher", topic, qos);
        message.attempt(publisher, history.now());
        store(message);
        message.acknowledged = qos == 0 ? NEVER : history.now();
        return message;
    }

    void store(Message message) {
        history.stored(message.topic.substring(0, 1), Map.of(), message.payload());
    }
    /** The client acknowledges, and the server answers a later packet. */
    Delivery deliver(Message message, Connection connection) {
        Delivery delivery = new Delivery(message, connection, message.qos, history.now());
        delivery.acknowledged = history.now();
        session(connection).add(delivery);
        ping(connection);
        return delivery;
    }

    void ping(Connection connection) {
        connection.ask("PINGREQ", false, history.now()).answer(history.now());
    }

    List<String> findings() {
        return checks.judge().findings().stream().map(Finding::kind).distinct().toList();
    }

    static Session session(Connection connection) {
        return Objects.requireNonNull(connection.session);
    }
}
