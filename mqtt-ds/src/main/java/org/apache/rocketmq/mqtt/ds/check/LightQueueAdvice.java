// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.check.Report.Step;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;

/** Tells how much of its budget of light queues a broker has used, and how it gets a larger one. */
final class LightQueueAdvice {

    static final String ROOM = "room for light queues";

    private static final String IN_ROCKSDB = "combineCQUseRocksdbForLmq";

    private LightQueueAdvice() {}

    /** @param count of the broker's light queues; empty if it does not tell */
    static Row row(BrokerFacts facts, Optional<Long> count, int maxInFiles, int maxInRocksDb) {
        LightQueueBudget budget = LightQueueBudget.of(facts);
        String limit = budget.describe(maxInFiles);
        long queues = budget.queues(maxInFiles);
        if (queues == LightQueueBudget.UNLIMITED) {
            return Row.passed(
                    ROOM,
                    budget.keepsNames() && maxInRocksDb > 0
                            ? "in RocksDB, at most maxRocksDbLightQueues=" + maxInRocksDb
                            : limit);
        }
        if (budget.isExceeded()) {
            return Row.advice(ROOM, "none: the quota is exceeded");
        }
        String needs = budget.isInFiles() ? costOfFile(facts) : "";
        if (count.isEmpty()) {
            String where = ". The broker does not tell their number: see the gateway's mqtt_light_queues_used";
            return Row.passed(ROOM, limit + needs + where);
        }
        String detail = count.get() + " in use, " + limit + needs;
        return LightQueueRoom.isRunningOut(count.get(), queues)
                ? Row.advice(ROOM, detail + "; " + LightQueueRoom.outlook(count.get(), queues))
                : Row.passed(ROOM, detail);
    }

    private static String costOfFile(BrokerFacts facts) {
        String key = "mappedFileSizeConsumeQueue";
        return "; each needs an open file and a memory map"
                + facts.setting(key)
                        .map(bytes -> ", three inodes, and " + key + "=" + bytes + " bytes in a copy that fills holes")
                        .orElse("");
    }

    /** Empty unless the broker has its light queues in files, and its release can keep them in RocksDB instead. */
    static Optional<Step> toRocksDb(BrokerFacts facts) {
        if (!facts.keepsLightQueuesInFiles() || facts.setting(IN_ROCKSDB).isEmpty() || facts.isBefore(5, 5, 0)) {
            return Optional.empty();
        }
        // A broker that writes to RocksDB already does not start if the folder changes.
        String folder = "  useSeparateStorePathForRocksdbCQ="
                + (!facts.isOn("rocksdbCQDoubleWriteEnable") || facts.isOn("useSeparateStorePathForRocksdbCQ"));
        return Optional.of(
                new Step(
                        facts.server()
                                + ": optional, for large fleets: keep light queues in RocksDB, where they need no files",
                        List.of(
                                "Consumers of other topics still read from files. Try it on a test broker first.",
                                "The broker carries over only the messages in its newest commit-log file: absent devices miss",
                                "older ones. So do it before devices use the broker, or when they have fetched their messages.",
                                "Stop the broker, and wait until its process has ended.",
                                "Set in its broker.conf, and not with mqadmin:",
                                "  rocksdbCQDoubleWriteEnable=true",
                                "  " + IN_ROCKSDB + "=true",
                                folder,
                                "Start the broker. Keep these settings: without them it does not find the new messages of devices.")));
    }
}
