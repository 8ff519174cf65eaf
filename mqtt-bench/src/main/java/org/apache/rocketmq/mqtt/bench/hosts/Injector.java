// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.hosts.Sandbox.Drop;

/** Begins and ends the faults. */
record Injector(Sandbox sandbox, Servers servers) {
    static final int FORGET_SECONDS = 90;

    private static final int LOSS_PERCENT = 2;
    private static final int SLOW_DISK_MILLIS = 1_500;

    void begin(HostFault fault, Roles roles) throws IOException {
        int leader = roles.leader();
        int follower = roles.follower();
        int other = roles.other();
        sandbox.forgetIdleConnections(fault.forgetsIdleConnections() ? FORGET_SECONDS : 0);
        switch (fault) {
            case NONE, FORGET -> {}
            case LOSS -> sandbox.lose(LOSS_PERCENT);
            case LEADER_DEAD_DISK -> sandbox.slowDisk(leader, Sandbox.HANGING);
            case LEADER_SLOW_DISK -> sandbox.slowDisk(leader, SLOW_DISK_MILLIS);
            case FOLLOWER_DEAD_DISK -> sandbox.slowDisk(follower, Sandbox.HANGING);
            case LEADER_INBOUND -> sandbox.drop(inbound(leader));
            case FOLLOWER_INBOUND -> sandbox.drop(inbound(follower));
            case LEADER_BROKER -> sandbox.drop(between(leader, Sandbox.BROKER));
            case FOLLOWER_BROKER -> sandbox.drop(between(follower, Sandbox.BROKER));
            case LEADER_FROM_NODES -> sandbox.drop(between(leader, follower, other));
            case FOLLOWER_FROM_NODES -> sandbox.drop(between(follower, leader, other));
            case LEADER_FROM_ALL, FORGET_LEADER_FROM_ALL -> sandbox.drop(fromAll(leader, follower, other));
            case FOLLOWER_FROM_ALL -> sandbox.drop(fromAll(follower, leader, other));
            case LEADER_HEARS_NO_NODE -> sandbox.drop(List.of(oneWay(follower, leader), oneWay(other, leader)));
            case NO_NODE_HEARS_LEADER -> sandbox.drop(List.of(oneWay(leader, follower), oneWay(leader, other)));
            case LEADER_FOLLOWER -> sandbox.drop(between(leader, follower));
            case FOLLOWER_FOLLOWER -> sandbox.drop(between(follower, other));
            case LEADER_KILLED -> servers.kill(leader);
            case FOLLOWER_KILLED -> servers.kill(follower);
        }
    }

    /** The firewall goes on forgetting, because the recovery may need an idle connection too. */
    void heal(HostFault fault, Roles roles) throws IOException {
        sandbox.lose(0);
        sandbox.slowDisk(Roles.NO_NODE, 0);
        sandbox.drop(List.of());
        if (fault.killsANode()) {
            servers.restart(fault.maybeSick(roles).get(0));
        }
    }

    /** When the cluster has recovered. */
    void end() {
        sandbox.forgetIdleConnections(0);
    }

    private static Drop oneWay(int from, int to) {
        return new Drop(to, "ip saddr " + Sandbox.addressForServers(from));
    }

    private static List<Drop> between(int host, int... others) {
        List<Drop> drops = new ArrayList<>();
        for (int other : others) {
            drops.addAll(List.of(oneWay(host, other), oneWay(other, host)));
        }
        return drops;
    }

    private static List<Drop> fromAll(int node, int second, int third) {
        List<Drop> drops = between(node, second, third, Sandbox.BROKER);
        drops.add(new Drop(node, "ip saddr " + Sandbox.addressForClients(Sandbox.CLIENTS)));
        drops.add(new Drop(Sandbox.CLIENTS, "ip saddr " + Sandbox.addressForClients(node)));
        return drops;
    }

    /** As a wrong security group: the ports of peers and of the member are closed, while own connections work. */
    private static List<Drop> inbound(int node) {
        return List.of(new Drop(node, "iifname back" + node + " tcp dport { 7001, 8081 }"));
    }
}
