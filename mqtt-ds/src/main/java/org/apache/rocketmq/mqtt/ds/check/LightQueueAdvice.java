// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.check.Report.Step;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;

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
                            ? "in RocksDB, at most " + NameBudget.KEY + "=" + maxInRocksDb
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

    /**
     * Empty unless the broker has so many light queues that the operator must choose their budget. Only the metadata tells
     * whether the default applies, so the text holds for both cases.
     */
    static Optional<Row> unchosenBudget(BrokerFacts facts, long count, NameBudget setting) {
        LightQueueBudget budget = LightQueueBudget.of(facts);
        if (!setting.isDefault() || !budget.keepsNames() || !budget.nearsBoundary(setting.names(), count)) {
            return Optional.empty();
        }
        return Optional.of(Row.failed(
                "a budget of names",
                count + " light queues, and " + NameBudget.KEY + " is not set (expected: set from "
                        + budget.namesAtBoundary(setting.names()) / 2
                        + " on): an installation that is upgraded with so many has no limit"));
    }

    static Step chooseBudget(NameBudget setting) {
        return new Step(
                "choose how many names of light queues the heap of a broker must hold",
                List.of(
                        "When half are used, all devices share buckets for good. Take the size of your future fleet if that is",
                        "larger, or 0 for no limit: see docs/start/existing-cluster.md#budget-of-light-queues.",
                        "Add to conf/service.conf of each gateway, or set MQTT_MAX_ROCKS_DB_LIGHT_QUEUES:",
                        "  " + NameBudget.KEY + "=" + setting.names()));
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
