// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.MixAll;

/**
 * The settings of a broker.
 *
 * @param keepsOrder it has one thread for sends, and no flow control
 * @param rocksDb its queues are in RocksDB, and get their entries later than the broker reports
 */
public record BrokerSetup(
        Flavour flavour, Replication replication, boolean keepsOrder, boolean filtersByProperty, boolean rocksDb) {
    static final int LARGEST_MESSAGE = 4 << 20;
    static final int MOST_LIGHT_QUEUES = 2_000_000;

    public BrokerSetup {
        if (flavour == Flavour.V4_9 && (rocksDb || replication.hasController())) {
            throw new IllegalArgumentException("flavour: V4_9 (expected: V5 for RocksDB or a controller)");
        }
    }

    public static BrokerSetup plain(Flavour flavour) {
        return new BrokerSetup(flavour, Replication.NONE, false, true, false);
    }

    public static BrokerSetup random(RandomGenerator random) {
        List<Replication> all = List.of(Replication.values());
        Replication replication = all.get(random.nextInt(all.size()));
        boolean isV5 = replication.hasController() || random.nextBoolean();
        return new BrokerSetup(
                isV5 ? Flavour.V5 : Flavour.V4_9,
                replication,
                random.nextInt(3) == 0,
                random.nextBoolean(),
                isV5 && random.nextInt(3) == 0);
    }

    /** The same after an upgrade, if it is of RocketMQ 5. */
    public BrokerSetup inNextRelease() {
        return isV5() ? new BrokerSetup(Flavour.NEXT, replication, keepsOrder, filtersByProperty, rocksDb) : this;
    }

    /** How many machines the broker needs. */
    public int servers() {
        return replication == Replication.NONE ? 1 : 2;
    }

    boolean isV5() {
        return flavour != Flavour.V4_9;
    }

    int sendThreads() {
        return keepsOrder ? 1 : 4;
    }

    /** The part of {@code broker.conf} that the gateway reads. */
    String configuration(String broker, long id, int permission) {
        boolean isSync = replication == Replication.SYNC_SLAVE || replication.hasController();
        Map<String, Object> all = new TreeMap<>();
        all.put("brokerClusterName", RocketMq.CLUSTER);
        all.put("brokerName", broker);
        all.put("brokerId", id);
        all.put("brokerRole", id != MixAll.MASTER_ID ? "SLAVE" : isSync ? "SYNC_MASTER" : "ASYNC_MASTER");
        all.put("brokerPermission", permission);
        all.put("autoCreateTopicEnable", false);
        all.put("enableLmq", true);
        all.put("enableMultiDispatch", true);
        all.put("enablePropertyFilter", filtersByProperty);
        all.put("enableDLegerCommitLog", false);
        all.put("messageIndexEnable", true);
        all.put("slaveReadEnable", true);
        all.put("flushDiskType", "ASYNC_FLUSH");
        all.put("fileReservedTime", 72);
        all.put("mappedFileSizeCommitLog", 64 << 20);
        all.put("maxMessageSize", LARGEST_MESSAGE);
        all.put("maxLmqConsumeQueueNum", MOST_LIGHT_QUEUES);
        all.put("regionId", MixAll.DEFAULT_TRACE_REGION_ID);
        all.put("traceOn", true);
        all.put("sendMessageThreadPoolNums", sendThreads());
        all.put("sendThreadPoolQueueCapacity", keepsOrder ? 1_000_000 : 10_000);
        all.put("osPageCacheBusyTimeOutMills", keepsOrder ? 10_000_000 : 1_000);
        all.put("brokerFastFailureEnable", !keepsOrder);
        if (isV5()) {
            all.put("storeType", rocksDb ? "defaultRocksDB" : "default");
            all.put("enableControllerMode", replication.hasController());
            all.put("allAckInSyncStateSet", replication == Replication.CONTROLLER);
            all.put("inSyncReplicas", replication == Replication.SYNC_SLAVE ? 2 : 1);
            all.put("minInSyncReplicas", 1);
        }
        return all.entrySet().stream().map(each -> each + "\n").collect(Collectors.joining());
    }
}
