// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Decides which server of a broker is the master: as a controller on the name server's machine, or as an operator. */
final class Roles {
    private static final Duration OPERATOR_TIME = Duration.ofSeconds(3);

    private final BrokerGroup group;
    private final List<Server> servers;
    private final boolean hasController;
    private final int heartbeatTimeoutSeconds;
    private Server master;
    private int epoch;
    private boolean isSlaveInSync;
    private int silentSeconds;
    private long slaveIsToldNanos;

    Roles(BrokerGroup group, List<Server> servers) {
        this.group = group;
        this.servers = servers;
        this.master = servers.get(0);
        this.hasController = group.setup().replication().hasController();
        this.heartbeatTimeoutSeconds =
                group.cluster.world.random("controller " + group.name()).nextInt(3, 11);
    }

    Server master() {
        return master;
    }

    Optional<Server> slave() {
        return servers.stream().filter(each -> !each.equals(master)).findFirst();
    }

    /** Whether the process is the master, and knows that. */
    boolean isCurrent(BrokerProcess broker) {
        return broker.isMaster() && broker.epoch() == epoch;
    }

    void started(BrokerProcess broker) {
        boolean isMaster = broker.server.equals(master);
        if (isMaster) {
            elect(master);
        }
        broker.assume(epoch, isMaster);
    }

    /** Returns whether the controller has agreed. */
    boolean setSlaveInSync(BrokerProcess broker, boolean isInSync) {
        boolean agrees = isCurrent(broker) && isHeard(broker.server);
        if (agrees) {
            isSlaveInSync = isInSync;
        }
        return agrees;
    }

    void everySecond() {
        if (hasController) {
            silentSeconds = isHeard(master) ? 0 : silentSeconds + 1;
            if (silentSeconds >= heartbeatTimeoutSeconds) {
                candidate().ifPresent(this::elect);
            }
            servers.forEach(this::tell);
        }
    }

    void failOver(Duration time) {
        Optional<Server> next = hasController ? candidate() : slave();
        if (hasController && next.isPresent()) {
            // A broker that misses the notification asks the controller within five seconds.
            slaveIsToldNanos = group.cluster.world.nanos() + Math.min(time.toNanos(), TimeUnit.SECONDS.toNanos(4));
            elect(next.get());
            tell(master);
            return;
        }
        master.kill(time);
        next.ifPresent(server -> {
            server.kill(OPERATOR_TIME);
            elect(server);
        });
    }

    private Optional<Server> candidate() {
        return slave().filter(server -> isSlaveInSync && isHeard(server));
    }

    private void elect(Server server) {
        master = server;
        epoch++;
        isSlaveInSync = false;
        silentSeconds = 0;
    }

    private void tell(Server server) {
        BrokerProcess broker = server.running();
        boolean isMaster = server.equals(master);
        int elected = epoch;
        if (broker != null
                && broker.epoch() < elected
                && isHeard(server)
                && (isMaster || group.cluster.world.nanos() >= slaveIsToldNanos)) {
            broker.after(broker.upToMicros(50_000), () -> {
                if (isMaster && broker.epoch() < elected) {
                    broker.index.rebuild();
                }
                broker.assume(elected, isMaster);
                broker.register();
            });
        }
    }

    private boolean isHeard(Server server) {
        BrokerProcess broker = server.running();
        return broker != null
                && !broker.process.isPaused()
                && group.cluster.network.isReachable(server.machine, group.cluster.nameServer.machine);
    }
}
