// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;

/** A broker: its master, its slave if it has one, and their faults. */
public final class BrokerGroup {
    final RocketMq cluster;
    final Roles roles;
    /** Numbers of queues. Unlike in RocketMQ, the slave knows a new topic at once. */
    final Map<String, Integer> topics = new TreeMap<>();

    /** Its access rules give the gateways no right on consumer groups. */
    boolean deniesGroups;

    private final String name;
    private final BrokerSetup setup;
    private final List<Server> servers = new ArrayList<>();
    private final Map<BrokerFault, Long> faultEnds = new EnumMap<>(BrokerFault.class);
    private final List<StoredMessage> stored = new ArrayList<>(); // by any master, and not reported as destroyed

    BrokerGroup(RocketMq cluster, String name, BrokerSetup setup, BrokerAge age, List<Machine> machines) {
        if (machines.size() != setup.servers()) {
            throw new IllegalArgumentException("machines: " + machines.size() + " (expected: " + setup.servers() + ")");
        }
        this.cluster = cluster;
        this.name = name;
        this.setup = setup;
        machines.forEach(machine -> servers.add(new Server(this, machine, age, servers.size() + 1L)));
        this.roles = new Roles(this, servers);
        topics.put(MixAll.getReplyTopic(RocketMq.CLUSTER), 1);
    }

    void start() {
        servers.forEach(Server::start);
        publishRoutes();
        everySecond();
    }

    public String name() {
        return name;
    }

    public BrokerSetup setup() {
        return setup;
    }

    public Machine master() {
        return roles.master().machine;
    }

    public List<Machine> machines() {
        return servers.stream().map(server -> server.machine).toList();
    }

    /** All messages that a master has stored, also internal ones. */
    public long countStored() {
        return stored.size();
    }

    /** The topics and light queues for which the running master needs memory. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>(topics.keySet());
        roles.master().ifRunning(broker -> broker.index.lightQueueNames().forEach(names::add));
        return names;
    }

    /** Begins a fault, which ends by itself. Faults may overlap. */
    public void inject(BrokerFault fault, Duration time) {
        faultEnds.merge(fault, cluster.world.nanos() + time.toNanos(), Math::max);
        switch (fault) {
            case RESTART -> roles.master().kill(time);
            case POWER_LOSS -> roles.master().powerOff(time);
            case PAUSE -> roles.master().ifRunning(broker -> broker.process.pause(time));
            case FAILOVER -> roles.failOver(time);
            case SLAVE_RESTART -> roles.slave().ifPresent(slave -> slave.kill(time));
            case READ_ONLY -> {
                register();
                cluster.after(time, this::register);
            }
            default -> {} // the parts of a process ask for the others
        }
    }

    public void denyGroups() {
        deniesGroups = true;
    }

    /** The queue counts from 0 again. If it has expired, the log begins behind its last message. */
    public void deleteLightQueue(String queue, boolean hasExpired) {
        QueueKey key = new QueueKey(queue, 0);
        for (Server server : servers) {
            server.log.delete(key, hasExpired);
            server.ifRunning(broker -> broker.index.delete(key));
        }
    }

    /** Nanoseconds until a fault ends. */
    long remaining(BrokerFault fault) {
        return Math.max(0, faultEnds.getOrDefault(fault, 0L) - cluster.world.nanos());
    }

    boolean suffers(BrokerFault fault) {
        return remaining(fault) > 0;
    }

    public boolean isWritable() {
        return !suffers(BrokerFault.READ_ONLY);
    }

    /** The name server knows it at once. */
    public void createTopic(String topic, int queues) {
        topics.put(topic, queues);
        publishRoutes();
    }

    int permission() {
        return suffers(BrokerFault.READ_ONLY) ? PermName.PERM_READ : PermName.PERM_READ | PermName.PERM_WRITE;
    }

    private void register() {
        servers.forEach(server -> server.ifRunning(BrokerProcess::register));
    }

    /** Registers without delay, to set up a run. */
    void publishRoutes() {
        servers.forEach(
                server -> server.ifRunning(broker -> cluster.nameServer.routes().add(broker.registration())));
    }

    public boolean lacksSlave() {
        return servers.size() > 1
                && servers.stream()
                        .map(Server::running)
                        .anyMatch(broker ->
                                broker == null || !cluster.nameServer.routes().has(broker.registration()));
    }

    boolean isHealthy() {
        return faultEnds.keySet().stream().noneMatch(this::suffers)
                && servers.stream().allMatch(this::isHealthy);
    }

    private boolean isHealthy(Server server) {
        BrokerProcess broker = server.running();
        if (broker == null || !cluster.nameServer.routes().has(broker.registration())) {
            return false;
        }
        MasterRole master = broker.asMaster();
        return master == null
                ? !server.equals(roles.master())
                : roles.isCurrent(broker) && master.isReplicated() && broker.index.behindBytes() == 0;
    }

    void stored(StoredMessage message) {
        // The message may repair a loss, which the checks must know before its second delivery.
        cluster.brokers().forEach(BrokerGroup::reportAtMaster);
        stored.add(message);
        cluster.stored(message, stored);
    }

    private void everySecond() {
        roles.everySecond();
        reportAtMaster();
        cluster.after(Duration.ofSeconds(1), this::everySecond);
    }

    private void reportAtMaster() {
        roles.master().ifRunning(this::reportDestroyed);
    }

    /** A message that no client has learned of excuses no loss: its sender has to repeat it. */
    void reportDestroyed(BrokerProcess master) {
        CommitLog log = master.server.log;
        if (roles.isCurrent(master) && master.epoch() > 1) {
            for (StoredMessage each : stored) {
                // A former master can still confirm its diverged messages, and brings them back if it is promoted
                // again.
                if (each.isLost == log.contains(each)) {
                    each.isLost = !each.isLost;
                    cluster.lost(each);
                }
                if (each.isLost && each.wasShown && !each.isReported) {
                    each.isReported = true;
                    cluster.destroyed(each, log);
                }
            }
        }
    }
}
