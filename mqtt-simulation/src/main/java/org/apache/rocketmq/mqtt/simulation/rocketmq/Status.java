// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.apache.rocketmq.remoting.protocol.body.GetBrokerLiteInfoResponseBody;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.KVTable;

/** What one process reports about itself. */
final class Status {
    private final BrokerProcess broker;
    private final long bootMillis;
    private final Map<String, byte[]> configurations = new HashMap<>();
    private long storedBytes;

    Status(BrokerProcess broker) {
        this.broker = broker;
        // Real servers do not all start in the same millisecond.
        this.bootMillis = broker.server.machine.millis()
                - Byte.toUnsignedInt(broker.server.machine.ip().getAddress()[3]) % 10;
    }

    void stored(StoredMessage message) {
        storedBytes += message.size();
    }

    byte[] configuration() {
        int permission = broker.group.permission();
        return configurations.computeIfAbsent(
                broker.id() + " " + permission,
                first -> broker.setup
                        .configuration(broker.group.name(), broker.id(), permission)
                        .getBytes(StandardCharsets.UTF_8));
    }

    byte[] runtimeInfo() {
        Duration up = Duration.ofMillis(broker.server.machine.millis() - bootMillis);
        KVTable info = new KVTable();
        Map<String, String> all = info.getTable();
        all.put("brokerVersionDesc", broker.setup.flavour().version);
        all.put("bootTimestamp", Long.toString(bootMillis));
        all.put(
                "runtime",
                "[ " + up.toDays() + " days, " + up.toHoursPart() + " hours, " + up.toMinutesPart() + " minutes, "
                        + up.toSecondsPart() + " seconds ]");
        all.put("commitLogMinOffset", Long.toString(broker.server.log.start()));
        all.put("commitLogMaxOffset", Long.toString(broker.server.log.end()));
        all.put("putMessageSizeTotal", Long.toString(storedBytes));
        all.put("remainHowManyDataToFlush", MixAll.humanReadableByteCount(broker.server.log.unflushedBytes(), false));
        all.put("dispatchBehindBytes", Long.toString(broker.index.behindBytes()));
        all.put("sendThreadPoolQueueSize", Integer.toString(broker.sends.size()));
        all.put("sendThreadPoolQueueHeadWaitTimeMills", Long.toString(broker.sends.oldestMillis()));
        all.put("pageCacheLockTimeMills", Long.toString(broker.sends.lockedMillis()));
        return info.encode();
    }

    byte[] replication() {
        MasterRole master = broker.asMaster();
        if (master != null) {
            return master.status().encode();
        }
        HARuntimeInfo info = new HARuntimeInfo();
        info.getHaClientRuntimeInfo().setMaxOffset(broker.server.log.end());
        return info.encode();
    }

    void epochs(Request request) {
        CommitLog log = broker.server.log;
        if (broker.setup.replication().hasController()) {
            request.succeed(
                    new EpochEntryCache(RocketMq.CLUSTER, broker.group.name(), broker.id(), log.epochs(), log.end())
                            .encode());
        } else {
            request.refuse(ResponseCode.SYSTEM_ERROR, "only for controllerMode");
        }
    }

    byte[] lightQueues() {
        GetBrokerLiteInfoResponseBody info = new GetBrokerLiteInfoResponseBody();
        info.setCurrentLmqNum(broker.index.lightQueues());
        info.setMaxLmqNum(BrokerSetup.MOST_LIGHT_QUEUES);
        return info.encode();
    }
}
