// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import com.rabbitmq.client.impl.AMQCommand;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.jspecify.annotations.Nullable;

/** An AMQP client. Each of its connections is a session, and begins with its declarations. */
abstract class AmqpClient extends Client<AmqpLink> {

    /** They wait until the queues are declared. */
    private final Queue<Consumer<AmqpLink>> waiting = new ArrayDeque<>();

    // valid for connection
    private @Nullable Session session;
    private boolean isDeclared;

    AmqpClient(Environment environment, Profile profile) {
        super(environment, profile);
    }

    abstract void opened(AmqpLink link);

    /** Gets deliveries, confirms and returned messages. */
    abstract void receive(AmqpLink link, AMQCommand command);

    @Override
    AmqpLink open(int choice) {
        int gateway = choice % environment.endpoints().amqp().size();
        Connection connection = environment.history().newConnection(profile, gateway);
        AmqpLink link = new AmqpLink(environment, connection, this::accepted, this::receive, this::lost);
        link.open(environment.endpoints().amqp().get(gateway));
        return link;
    }

    private void accepted(AmqpLink link) {
        link.connection.accepted = environment.now();
        session = environment.history().newSession(profile);
        session.attach(link.connection);
        opened(link);
    }

    final Session session() {
        return Objects.requireNonNull(session);
    }

    final void declared(AmqpLink link) {
        isDeclared = true;
        runWaiting(link);
    }

    final void whenDeclared(Consumer<AmqpLink> action) {
        waiting.add(action);
        whenReady(this::runWaiting);
    }

    private void runWaiting(AmqpLink link) {
        while (isDeclared && !waiting.isEmpty()) {
            waiting.remove().accept(link);
        }
    }

    @Override
    void ended(AmqpLink link) {
        if (session != null) {
            session.ended = environment.now();
            session = null;
        }
        isDeclared = false;
    }

    @Override
    void publish(Content content) {
        throw new IllegalArgumentException(profile + " publishes to no topics");
    }

    @Override
    void subscribe(String filter, int qos, Runnable onGranted) {
        throw new IllegalArgumentException(profile + " subscribes to no topics");
    }
}
