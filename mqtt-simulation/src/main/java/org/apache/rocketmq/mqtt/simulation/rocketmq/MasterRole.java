// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.jspecify.annotations.Nullable;

/** The replication of a master during one term, and the sends that wait for the slave. */
final class MasterRole {
    private static final long OUT_OF_SYNC_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final BrokerProcess broker;
    private final CommitLog log;
    private final Replication replication;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private @Nullable SlaveRole slave;
    private int sent; // numbers of messages
    private int acknowledged;
    private boolean isSlaveInSync; // in controller mode
    private long caughtUpNanos;

    private record Waiting(int count, IntConsumer answer) {}

    MasterRole(BrokerProcess broker) {
        this.broker = broker;
        this.log = broker.server.log;
        this.replication = broker.setup.replication();
    }

    /** How many messages the index may have. */
    int confirmed() {
        return replication == Replication.CONTROLLER && isSlaveInSync ? acknowledged : log.count();
    }

    /** Sends the new messages to the slave. The answer gets the response code of their send. */
    void replicate(IntConsumer answer) {
        push();
        if (log.count() <= safe()) {
            answer.accept(ResponseCode.SUCCESS);
        } else if (slave == null && !broker.setup.isV5()) {
            answer.accept(ResponseCode.SLAVE_NOT_AVAILABLE);
        } else {
            Waiting send = new Waiting(log.count(), answer);
            waiting.add(send);
            broker.after(TimeUnit.SECONDS.toNanos(3), () -> {
                if (waiting.remove(send)) {
                    answer.accept(ResponseCode.FLUSH_SLAVE_TIMEOUT);
                }
            });
        }
    }

    private int safe() {
        return replication == Replication.SYNC_SLAVE ? acknowledged : confirmed();
    }

    void greet(SlaveRole from) {
        List<StoredMessage> all = log.from(0);
        tell(from, () -> from.truncate(all));
    }

    /** The slave has so many messages. */
    void acknowledged(SlaveRole from, int count) {
        if (!from.equals(slave)) {
            slave = from;
            sent = count;
        }
        boolean isNews = count != acknowledged;
        acknowledged = count;
        update();
        if (sent < log.count() || (isNews && replication == Replication.CONTROLLER)) {
            push();
        }
    }

    void everySecond() {
        if (slave != null && !slave.isActive()) {
            slave = null;
        }
        update();
        push();
    }

    private void update() {
        if (hasCurrentSlave()) {
            caughtUpNanos = broker.nanos();
        }
        boolean isInSync = hasCurrentSlave()
                || (isSlaveInSync && slave != null && broker.nanos() - caughtUpNanos < OUT_OF_SYNC_NANOS);
        if (isInSync != isSlaveInSync
                && replication.hasController()
                && broker.group.roles.setSlaveInSync(broker, isInSync)) {
            isSlaveInSync = isInSync;
        }
        while (!waiting.isEmpty() && waiting.element().count() <= safe()) {
            waiting.remove().answer().accept(ResponseCode.SUCCESS);
        }
        broker.index.follow();
    }

    private boolean hasCurrentSlave() {
        return slave != null && acknowledged == log.count();
    }

    boolean isReplicated() {
        return replication == Replication.NONE
                || (hasCurrentSlave() && (isSlaveInSync || !replication.hasController()));
    }

    private void push() {
        SlaveRole to = slave;
        if (to != null && !broker.group.suffers(BrokerFault.REPLICATION_LAG)) {
            List<StoredMessage> messages = log.from(sent);
            List<EpochEntry> epochs = log.epochs();
            int confirmed = confirmed();
            sent = log.count();
            tell(to, () -> to.append(messages, epochs, confirmed));
        }
    }

    private void tell(SlaveRole to, Runnable message) {
        broker.send(to.broker.process, () -> {
            if (to.isActive()) {
                message.run();
            }
        });
    }

    HARuntimeInfo status() {
        HARuntimeInfo info = new HARuntimeInfo();
        // Since 5.4, a master drops a disconnected slave before its controller has agreed.
        boolean isCounted = slave != null || broker.setup.flavour() != Flavour.NEXT;
        boolean isInSync = replication.hasController() ? isSlaveInSync && isCounted : slave != null;
        info.setMaster(true);
        info.setMasterCommitLogMaxOffset(log.end());
        info.setInSyncSlaveNums(isInSync ? 1 : 0);
        if (slave != null) {
            HARuntimeInfo.HAConnectionRuntimeInfo connection = new HARuntimeInfo.HAConnectionRuntimeInfo();
            connection.setAddr(slave.broker.server.address);
            connection.setSlaveAckOffset(log.endOf(acknowledged));
            connection.setInSync(isInSync);
            info.getHaConnectionInfo().add(connection);
        }
        return info;
    }
}
