// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.jspecify.annotations.Nullable;

/** The HTTP service behind a forward. It accepts all messages, sometimes late. The checks see it as the member of a group. */
final class ForwardReceiver {
    private static final Profile PROFILE = Profile.of("receiver", Profile.Protocol.HTTP, 0, Profile.LASTING);

    private final World world;
    private final History history;
    private final Subscription subscription;
    private final long silentUntil;

    ForwardReceiver(World world, History history, TopicFilter filter, Duration silence) {
        this.world = world;
        this.history = history;
        Connection connection = history.newConnection(PROFILE, Connection.UNKNOWN_GATEWAY);
        history.connections.remove(connection); // the rules for the connections of clients do not apply
        connection.accepted = history.now();
        silentUntil = history.now() + silence.toNanos();
        if (!silence.isZero()) {
            connection.stalls.add(new Connection.Stall(history.now(), silentUntil, true));
        }
        Session session = history.newSession(PROFILE);
        session.attach(connection);
        subscription = session.subscribe("$oshare/forward/" + filter.value(), 1, connection, history.now());
    }

    /** The operator may rely on the forward from now on. */
    void grant() {
        subscription.granted = Math.min(subscription.granted, history.now());
    }

    boolean isGranted() {
        return subscription.granted != Times.NEVER;
    }

    ForwardTarget targetIn(SimProcess gateway) {
        return new ForwardTarget() {
            @Override
            public CompletionStage<List<Refused>> send(List<Item> items, BooleanSupplier isWanted) {
                RandomGenerator random = world.random("forward receiver");
                Duration delay = Duration.ofMillis(1 + random.nextInt(random.nextInt(10) == 0 ? 800 : 10))
                        .plusNanos(Math.max(0, silentUntil - history.now()));
                items.forEach(item ->
                        history.find(item.message().payload().bytes()).ifPresent(message -> receive(message, delay)));
                return gateway.host().delay(delay).thenApply(answered -> List.of());
            }

            @Override
            public @Nullable String problem() {
                return null;
            }

            @Override
            public void close() {
                // it has no socket
            }
        };
    }

    private void receive(Message message, Duration untilAnswer) {
        world.note("the forward sends m" + message.number + ";");
        Delivery delivery = new Delivery(message, subscription.connection, Math.min(message.qos, 1), history.now());
        delivery.acknowledged = history.now() + untilAnswer.toNanos();
        subscription.connection.heard = history.now();
        subscription.connection.heardByGateway = subscription.connection.heard;
        subscription.session.add(delivery);
    }
}
