// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.net.InetSocketAddress;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Endpoints;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** Each MQTT client and the service have a twin in a tenant, which does the same with the same names at the same time. */
final class Twins {
    static final Tenant TENANT = new Tenant("acme");
    static final int FIRST_NUMBER = 500_000;
    static final String DELIVERIES = "deliveries in the tenant";

    private static final int PORT = 1884;
    private static final String KEY = "listeners";

    private Twins() {}

    static Variant addTo(Variant variant) {
        return variant.with(KEY, TENANT + "=tcp://0.0.0.0:" + PORT + "?tenant=" + TENANT);
    }

    static boolean areIn(Variant variant) {
        return variant.keys().containsKey(KEY);
    }

    static Endpoints endpoints(Cluster cluster) {
        return new Endpoints(
                atPort(cluster.endpoints().gateways()),
                atPort(cluster.endpoints().fronts()),
                List.of());
    }

    private static List<InetSocketAddress> atPort(List<InetSocketAddress> addresses) {
        return addresses.stream()
                .map(each -> new InetSocketAddress(each.getAddress(), PORT))
                .toList();
    }

    /** Without the actions of AMQP clients. The tenant's service names light queues by their local names, too. */
    static List<Action> copyOf(Action action) {
        return switch (action) {
            case Action.Together together -> List.of(new Action.Together(copyOf(together.actions())));
            case Action.Subscribe it ->
                ifMqtt(it.client(), new Action.Subscribe(it.client(), it.filter(), it.qos(), copyOf(it.then())));
            case Action.Connect it -> ifMqtt(it.client(), it);
            case Action.Leave it -> ifMqtt(it.client(), it);
            case Action.Unsubscribe it -> ifMqtt(it.client(), it);
            case Action.Publish it -> ifMqtt(it.client(), it);
            case Action.Stall it -> ifMqtt(it.client(), it);
            default -> action instanceof Action.Send ? List.of(action) : List.of();
        };
    }

    private static List<Action> copyOf(List<Action> actions) {
        return actions.stream().flatMap(each -> copyOf(each).stream()).toList();
    }

    private static List<Action> ifMqtt(Profile client, Action action) {
        return client.isMqtt() ? List.of(action) : List.of();
    }
}
