// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.util.List;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;

/** The machines that a fault hits. Leaders and masters are looked up when it begins. */
public record Target(Role role, int index) {
    public static final Target FRONT = new Target(Role.FRONT, 0);
    public static final Target CLIENTS = new Target(Role.CLIENTS, 0);
    public static final Target MEMBERS = new Target(Role.MEMBERS, 0);
    public static final Target LEADER = new Target(Role.LEADER, 0);
    public static final Target NAME_SERVER = new Target(Role.NAME_SERVER, 0);
    public static final Target BROKERS = new Target(Role.BROKERS, 0);

    public enum Role {
        GATEWAY,
        FRONT,
        CLIENTS,
        MEMBERS,
        LEADER,
        FOLLOWER,
        MASTER,
        BROKERS,
        NAME_SERVER
    }

    public static Target gateway(int index) {
        return new Target(Role.GATEWAY, index % Cluster.GATEWAYS);
    }

    public static Target master(int broker) {
        return new Target(Role.MASTER, broker);
    }

    List<Machine> machines(Cluster cluster) {
        int leader = cluster.metadata().leader().orElse(0);
        return switch (role) {
            case GATEWAY -> List.of(cluster.gateway(index).machine());
            case FRONT -> List.of(cluster.front().machine());
            case CLIENTS -> List.of(cluster.clients());
            case MEMBERS -> cluster.members();
            case LEADER -> List.of(cluster.members().get(leader));
            case FOLLOWER ->
                List.of(cluster.members()
                        .get((leader + 1 + index) % cluster.members().size()));
            case MASTER -> List.of(broker(cluster).master());
            case BROKERS ->
                cluster.rocketMq().brokers().stream()
                        .flatMap(broker -> broker.machines().stream())
                        .toList();
            case NAME_SERVER -> List.of(cluster.nameServer());
        };
    }

    /** A plan that has shrunk may have fewer brokers than its steps name. */
    BrokerGroup broker(Cluster cluster) {
        List<BrokerGroup> brokers = cluster.rocketMq().brokers();
        return brokers.get(index % brokers.size());
    }

    int gatewayOrAny() {
        return role == Role.GATEWAY ? index : Disturbance.ANY;
    }

    @Override
    public String toString() {
        return switch (role) {
            case GATEWAY -> "gateway-" + index;
            case FRONT -> "the front";
            case CLIENTS -> "the clients";
            case MEMBERS -> "each member";
            case LEADER -> "the leading member";
            case FOLLOWER -> "follower " + index;
            case MASTER -> Cluster.brokerName(index);
            case BROKERS -> "all brokers";
            case NAME_SERVER -> "the name server";
        };
    }
}
