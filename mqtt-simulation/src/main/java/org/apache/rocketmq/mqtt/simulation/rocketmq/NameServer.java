// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.time.Duration;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;

/** The processes of the name server. Each starts without routes. Silent brokers stay: RocketMQ keeps them for two minutes. */
final class NameServer {
    static final int PORT = 9_876;

    final Machine machine;

    private final RocketMq cluster;
    private SimProcess process;
    private Routes routes = new Routes();
    private int outages;

    NameServer(RocketMq cluster, Machine machine) {
        this.cluster = cluster;
        this.machine = machine;
        this.process = start();
    }

    private SimProcess start() {
        SimProcess started = machine.newProcess(machine.name());
        RemotingHandler.listen(cluster.network, started, PORT, routes::handle);
        return started;
    }

    Routes routes() {
        return routes;
    }

    boolean answers() {
        return process.isAlive() && !process.isPaused();
    }

    void register(BrokerProcess broker) {
        Routes.Registration registration = broker.registration();
        broker.send(process, () -> {
            if (broker.process.isAlive()) {
                routes.add(registration);
            }
        });
    }

    void disconnected(String address) {
        routes.remove(address);
    }

    void pause(Duration time) {
        if (process.isAlive()) {
            process.pause(time);
        }
    }

    void restart(Duration time) {
        if (outages++ == 0) {
            process.crash();
            routes = new Routes();
        }
        cluster.after(time, () -> {
            if (--outages == 0) {
                process = start();
            }
        });
    }
}
