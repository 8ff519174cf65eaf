// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.time.Duration;
import java.util.function.Consumer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.jspecify.annotations.Nullable;

/** The machine and the disk of a master or slave. It starts a new process after each failure. */
final class Server {
    static final int PORT = 10_911;

    final Machine machine;
    final String address;
    final long slaveId;
    final CommitLog log;

    private final BrokerGroup group;
    private @Nullable BrokerProcess running;
    private int outages;

    Server(BrokerGroup group, Machine machine, BrokerAge age, long slaveId) {
        this.log = new CommitLog(age);
        this.group = group;
        this.machine = machine;
        this.slaveId = slaveId;
        this.address = machine.ip().getHostAddress() + ":" + PORT;
    }

    @Nullable
    BrokerProcess running() {
        return running;
    }

    void ifRunning(Consumer<BrokerProcess> action) {
        if (running != null) {
            action.accept(running);
        }
    }

    /** 0 if the topic does not exist. */
    int queuesOf(String topic) {
        return MixAll.isLmq(topic) ? 1 : group.topics.getOrDefault(topic, 0);
    }

    void start() {
        BrokerProcess started = new BrokerProcess(group, this);
        running = started;
        log.flush();
        group.roles.started(started);
        started.index.rebuild();
        started.start();
        started.register();
    }

    void kill(Duration time) {
        ifRunning(broker -> {
            broker.process.crash();
            group.cluster.nameServer.disconnected(address);
        });
        stayDown(time);
    }

    void powerOff(Duration time) {
        ifRunning(broker -> broker.process.powerOff());
        log.loseUnflushed();
        stayDown(time);
    }

    private void stayDown(Duration time) {
        running = null;
        outages++;
        group.cluster.after(time, () -> {
            if (--outages == 0) {
                start();
            }
        });
    }
}
