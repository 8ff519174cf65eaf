// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.List;
import org.apache.rocketmq.remoting.protocol.EpochEntry;

/** The connection of a slave to one term of a master. Outside controller mode, its truncation stands for an operator's repair. */
final class SlaveRole {
    final BrokerProcess broker;
    final MasterRole master;

    private final BrokerProcess ofMaster;
    private final CommitLog log;
    private int confirmed;

    SlaveRole(BrokerProcess broker, BrokerProcess ofMaster, MasterRole master) {
        this.broker = broker;
        this.ofMaster = ofMaster;
        this.master = master;
        this.log = broker.server.log;
    }

    void connect() {
        tell(() -> master.greet(this));
    }

    boolean isActive() {
        return broker.process.isAlive() && equals(broker.asSlave());
    }

    int confirmed() {
        return Math.min(confirmed, log.count());
    }

    void truncate(List<StoredMessage> all) {
        int before = log.count();
        log.truncateLike(all);
        if (log.count() < before) {
            broker.index.rebuild();
        }
        acknowledge();
    }

    void append(List<StoredMessage> messages, List<EpochEntry> epochs, int confirmedByMaster) {
        messages.forEach(log::append);
        log.adopt(epochs);
        confirmed = confirmedByMaster;
        broker.index.follow();
        if (!messages.isEmpty()) {
            acknowledge();
        }
    }

    private void acknowledge() {
        int count = log.count();
        tell(() -> master.acknowledged(this, count));
    }

    private void tell(Runnable message) {
        broker.send(ofMaster.process, () -> {
            if (master.equals(ofMaster.asMaster()) && isActive()) {
                message.run();
            }
        });
    }
}
