// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.jspecify.annotations.Nullable;

/** The far end of a forward or bridge. The checks see it as the member of a group. */
final class ForwardMember {

    private static final Duration CHECK = Duration.ofMillis(200);

    final Subscription subscription;
    private final History history;

    /** Makes the forward from its filters; null until it is added. */
    private @Nullable Function<List<TopicFilter>, LongFunction<Forward>> ofFilters;

    ForwardMember(History history, String name, String group, TopicFilter filter) {
        this.history = history;
        Profile profile = Profile.of(name, Profile.Protocol.HTTP, 0, Profile.LASTING);
        Connection connection = history.newConnection(profile, Connection.UNKNOWN_GATEWAY);
        history.connections.remove(connection); // the rules for the connections of clients do not apply
        connection.accepted = history.now();
        Session session = history.newSession(profile);
        session.attach(connection);
        subscription = session.subscribe("$oshare/" + group + "/" + filter.value(), 1, connection, history.now());
    }

    /** Adds the forward with the calls of the REST API. The operator may rely on it when a gateway lists it as running. */
    void add(
            Cluster cluster,
            TopicFilter filter,
            Function<List<TopicFilter>, LongFunction<Forward>> made,
            Predicate<Forwarding.Status> isIt) {
        ofFilters = made;
        cluster.gateway(0).tell(gateway -> {
            CompletionStage<Void> _ = gateway.devices()
                    .forwards()
                    .put(made.apply(List.of(filter)))
                    .thenRun(() -> awaitRunning(cluster, isIt));
        });
    }

    private void awaitRunning(Cluster cluster, Predicate<Forwarding.Status> isIt) {
        if (subscription.granted != Times.NEVER) {
            return;
        }
        for (int i = 0; i < cluster.gatewayCount(); i++) {
            cluster.gateway(i).tell(gateway -> {
                Forwarding forwarding = gateway.devices().forwarding().get();
                CompletionStage<Void> _ = forwarding
                        .reload()
                        .thenCompose(loaded -> forwarding.running())
                        .thenAccept(running -> {
                            if (running.stream().anyMatch(isIt)) {
                                subscription.granted = Math.min(subscription.granted, history.now());
                            }
                        });
            });
        }
        cluster.world().after(CHECK, () -> awaitRunning(cluster, isIt));
    }

    /**
     * Saves the forward with other filters, and tells the gateways that run. The others find the change by themselves. The
     * operator gives up if the forward does not run yet, or the request fails.
     */
    void change(Cluster cluster, ChangeForward step, Runnable onSaved) {
        if (subscription.granted == Times.NEVER) {
            return;
        }
        LongFunction<Forward> changed = Objects.requireNonNull(ofFilters).apply(step.filters());
        cluster.gateway(step.gateway() % cluster.gatewayCount()).tell(gateway -> {
            CompletionStage<Void> _ = gateway.devices().forwards().put(changed).thenRun(() -> {
                onSaved.run();
                for (int i = 0; i < cluster.gatewayCount(); i++) {
                    cluster.gateway(i).tell(each -> {
                        CompletionStage<Void> _ =
                                each.devices().forwarding().get().reload();
                    });
                }
            });
        });
    }

    void fails() {
        subscription.connection.failedAt = Math.min(subscription.connection.failedAt, history.now());
    }

    Delivery receive(Message message, Duration untilAnswer) {
        Delivery delivery = new Delivery(message, subscription.connection, Math.min(message.qos, 1), history.now());
        delivery.acknowledged = history.now() + untilAnswer.toNanos();
        subscription.connection.heard = history.now();
        subscription.connection.heardByGateway = subscription.connection.heard;
        subscription.session.add(delivery);
        return delivery;
    }
}
