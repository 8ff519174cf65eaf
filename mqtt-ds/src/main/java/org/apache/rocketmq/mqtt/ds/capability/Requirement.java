// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.ds.capability.Finding.Severity;

/**
 * The checks that a broker has to pass, in the order in which an operator should fix them. Other applications use the
 * broker too, so no finding expects a setting that makes it less safe for them.
 */
public enum Requirement {
    RELEASE("a release whose light queues work", Requirement::release),
    LIGHT_QUEUES("light queues", Requirement::lightQueues),
    DISPATCH("messages are put into light queues", facts -> switchedOff(facts, "enableMultiDispatch")),
    COMMIT_LOG("a commit log that knows light queues", Requirement::commitLog),
    QUEUE_STORE("a store that knows light queues", Requirement::queueStore),
    QUEUE_LIMIT("a quota with room for light queues", Requirement::queueLimit),
    PERMISSION("a brokerPermission for reading and writing", Requirement::permission),
    ACCESS("rights of the gateway's user", Requirement::access),
    KEY_INDEX("an index of keys", Requirement::keyIndex),
    PROPERTY_FILTER("filters by property", Requirement::propertyFilter),
    FAILOVER("controller mode, if used, keeps messages", Requirement::failover),
    SLAVE_READS("slaves, if any, can be read", Requirement::slaveReads),
    RETENTION("messages are kept for absent devices", Requirement::retention),
    LOCAL_LOG("messages stay on the broker's disk", Requirement::localLog),
    METRICS("metrics, if exported, have room for light queues", Requirement::metrics);

    /** A light queue in RocksDB costs little. One in a file does not, so RocketMQ's default is enough there. */
    private static final int QUOTA_IN_ROCKSDB = 2_000_000;

    /** As in RocketMQ's sample settings; its default is 72. */
    private static final int HOURS_EXPECTED = 48;

    private static final int READ = 4;
    private static final int WRITE = 2;

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // it has no state
    private final Function<BrokerFacts, Optional<Finding>> check;

    Requirement(String description, Function<BrokerFacts, Optional<Finding>> check) {
        this.description = description;
        this.check = check;
    }

    /** The unmet requirements of a broker, the most severe first. */
    public static List<Finding> checkAll(BrokerFacts facts) {
        return Stream.of(values())
                .map(requirement -> requirement.check(facts))
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
    }

    public String description() {
        return description;
    }

    /** @return empty if the requirement is met or the facts do not show it */
    public Optional<Finding> check(BrokerFacts facts) {
        return check.apply(facts);
    }

    private static Optional<Finding> release(BrokerFacts facts) {
        return facts.release().flatMap(release -> {
            if (release.isBefore(4, 9, 3)) {
                String why = "this release has no light queues, ";
                return noDelivery(facts, Finding.VERSION, release.toString(), "4.9.3 or later", why);
            }
            // These releases assign the offsets of light queues under the wrong lock: apache/rocketmq#7525, in 5.2.0.
            return !release.isBefore(5, 0, 0) && release.isBefore(5, 2, 0)
                    ? Optional.of(new Finding(
                            facts.server(),
                            Finding.VERSION,
                            release.toString(),
                            "5.2.0 or later, or 4.9.3 to 4.9.8",
                            Severity.LOSES,
                            "this release loses acknowledged messages to devices when several are stored at once, so"
                                    + " gateways start beside it only with rocketmqAnyVersion=true"))
                    : Optional.empty();
        });
    }

    private static Optional<Finding> lightQueues(BrokerFacts facts) {
        String key = Finding.LIGHT_QUEUES;
        Optional<Finding> switchedOff = switchedOff(facts, key);
        if (switchedOff.isPresent() || facts.pull() != LightQueuePull.NO_SUCH_TOPIC) {
            return switchedOff;
        }
        String value = facts.hasConfiguration() ? "true, but set after the broker was started" : "false";
        return noDelivery(facts, key, value, "true in broker.conf when the broker starts", "");
    }

    private static Optional<Finding> switchedOff(BrokerFacts facts, String key) {
        return isSwitchedOff(facts, key) ? noDelivery(facts, key, valueOf(facts, key), "true", "") : Optional.empty();
    }

    /** False also if the configuration is unknown. */
    private static boolean isSwitchedOff(BrokerFacts facts, String key) {
        return facts.hasConfiguration() && !facts.isOn(key);
    }

    private static String valueOf(BrokerFacts facts, String key) {
        return facts.setting(key).orElse("not set");
    }

    /** With DLedger, only 4.9.4 to 4.9.8 dispatch to light queues: see DLedgerCommitLog of RocketMQ. */
    private static Optional<Finding> commitLog(BrokerFacts facts) {
        String key = "enableDLegerCommitLog";
        boolean knowsLightQueues = facts.release()
                .map(release -> !release.isBefore(4, 9, 4) && release.isBefore(5, 0, 0))
                .orElse(false);
        String why = "DLedger puts nothing into light queues in " + facts.versionText() + ", ";
        return facts.isOn(key) && !knowsLightQueues
                ? noDelivery(facts, key, "true", "other brokers for the topics of devices", why)
                : Optional.empty();
    }

    private static Optional<Finding> queueStore(BrokerFacts facts) {
        String selective = "rocksdbCQSelectiveDoubleWriteEnable";
        if (facts.isOn(selective)
                && facts.isOn("rocksdbCQDoubleWriteEnable")
                && !facts.keepsLightQueuesInFiles()
                && !facts.isBefore(5, 5, 1)) {
            return noDelivery(facts, selective, "true", "false", "RocksDB gets only the queues of lite topics, ");
        }
        String type = facts.setting("storeType").orElse("default");
        boolean isOld =
                facts.release().map(release -> release.isBefore(5, 3, 2)).orElse(false);
        String why = "RocksDB keeps no light queues in " + facts.versionText() + ", ";
        return type.equalsIgnoreCase("defaultRocksDB") && isOld
                ? noDelivery(facts, "storeType", type, "release 5.3.2 or later", why)
                : Optional.empty();
    }

    /** RocketMQ 4.9 limits all light queues together. RocketMQ 5 limits new ones, and only if a quota is enabled. */
    private static Optional<Finding> queueLimit(BrokerFacts facts) {
        String key = "maxLmqConsumeQueueNum";
        String limit = valueOf(facts, key);
        long quota = facts.lightQueueQuota().orElse(Long.MAX_VALUE);
        if (facts.pull() == LightQueuePull.TOO_MANY_QUEUES) {
            long more = Math.max(BrokerFacts.DEFAULT_QUOTA, 2 * facts.number(key));
            String why = "the broker has more light queues than that and reads none of them, ";
            return noDelivery(facts, key, limit, more + " if it may open so many files", why);
        }
        int expected = facts.keepsLightQueuesInFiles() ? BrokerFacts.DEFAULT_QUOTA : QUOTA_IN_ROCKSDB;
        String meaning = "messages are refused once subscriptions need more light queues than that";
        return quota < expected ? advice(facts, key, limit, String.valueOf(expected), meaning) : Optional.empty();
    }

    private static Optional<Finding> permission(BrokerFacts facts) {
        String key = "brokerPermission";
        String value = facts.setting(key).orElse("");
        int permission = number(value, READ | WRITE);
        if ((permission & READ) == 0) {
            return noDelivery(facts, key, value, String.valueOf(permission | READ), "nothing can be read, ");
        }
        String expected = "6 unless the broker is being drained";
        return (permission & WRITE) == 0 && facts.server().isMaster()
                ? advice(facts, key, value, expected, "messages of devices are stored at other brokers only")
                : Optional.empty();
    }

    private static Optional<Finding> access(BrokerFacts facts) {
        String refusal = facts.refusal();
        if (facts.pull() == LightQueuePull.FORBIDDEN) {
            String expected = "the gateway's user may read topics that begin with %LMQ%";
            return noDelivery(facts, Finding.ACCESS, refusal, expected, "");
        }
        String expected = "the gateway's user may read the broker's configuration";
        String meaning = "it is not known whether the broker can deliver to devices";
        return refusal.isEmpty() ? Optional.empty() : advice(facts, Finding.ACCESS, refusal, expected, meaning);
    }

    private static Optional<Finding> keyIndex(BrokerFacts facts) {
        String slow = "repeated QoS 2 messages and wills wait while the gateway reads their whole queue";
        String key = "messageIndexEnable";
        if (isSwitchedOff(facts, key)) {
            return advice(facts, key, valueOf(facts, key), "true", slow);
        }
        // Messages that replicas have not confirmed are not in the index, and the broker does not report how many.
        if (facts.isOn("duplicationEnable")) {
            String meaning = "repeated QoS 2 messages and wills wait until the broker has stored and indexed a marker";
            return advice(facts, "duplicationEnable", "true", "other brokers for the topics of devices", meaning);
        }
        // Without index files the key index is only in RocksDB, which is written later than the queues.
        String expected = "true if the index files have all messages";
        return facts.setting("indexFileReadEnable")
                .filter(value -> !Boolean.parseBoolean(value))
                .flatMap(value -> advice(facts, "indexFileReadEnable", value, expected, slow));
    }

    private static Optional<Finding> propertyFilter(BrokerFacts facts) {
        String key = Finding.PROPERTY_FILTER;
        String meaning = "the gateway also reads the messages that it wrote itself";
        return isSwitchedOff(facts, key) ? advice(facts, key, valueOf(facts, key), "true", meaning) : Optional.empty();
    }

    /** Otherwise the master waits for no slave, and the controller may elect one that is behind. */
    private static Optional<Finding> failover(BrokerFacts facts) {
        String key = "allAckInSyncStateSet";
        String meaning = "a failover can lose acknowledged messages of all applications";
        return facts.isOn("enableControllerMode") && !facts.isOn(key)
                ? advice(facts, key, valueOf(facts, key), "true", meaning)
                : Optional.empty();
    }

    /** Slaves of RocketMQ 4.9 answer pulls in any case. */
    private static Optional<Finding> slaveReads(BrokerFacts facts) {
        String key = "slaveReadEnable";
        boolean needsIt = !facts.server().isMaster()
                && facts.release().filter(release -> !release.isBefore(5, 0, 0)).isPresent();
        String meaning = "while the master is away, devices wait for the messages that it has stored";
        return needsIt && isSwitchedOff(facts, key)
                ? advice(facts, key, valueOf(facts, key), "true", meaning)
                : Optional.empty();
    }

    private static Optional<Finding> retention(BrokerFacts facts) {
        String key = "fileReservedTime";
        String hours = valueOf(facts, key);
        String expected = HOURS_EXPECTED + " or more if the disk has room";
        String meaning =
                "AMQP queues, groups and forwards miss older messages, and those of absent devices are copied more often";
        return number(hours, HOURS_EXPECTED) < HOURS_EXPECTED
                ? advice(facts, key, hours, expected, meaning)
                : Optional.empty();
    }

    /** Tiered storage keeps the queues of topics, but no light queues. */
    private static Optional<Finding> localLog(BrokerFacts facts) {
        String key = Finding.TIERED_STORAGE;
        String expected = "fileReservedTime is longer than devices are away";
        String meaning = "devices receive no messages from tiered storage, only those that are still on the disk";
        return facts.setting(key)
                .filter(plugIns -> plugIns.contains("TieredMessageStore"))
                .flatMap(plugIns -> advice(facts, key, plugIns, expected, meaning));
    }

    /** Several metrics get a series for each light queue that is pulled, and all applications share the limit. */
    private static Optional<Finding> metrics(BrokerFacts facts) {
        String key = "metricsOtelCardinalityLimit";
        boolean exports =
                !facts.setting("metricsExporterType").orElse("DISABLE").equals("DISABLE");
        long series = facts.keepsLightQueuesInFiles() ? BrokerFacts.DEFAULT_QUOTA : QUOTA_IN_ROCKSDB;
        String expected = "more than the broker's light queues and the series of other applications together";
        String meaning =
                "each light queue that is read takes a series, and other applications lose theirs above this limit";
        return facts.setting(key)
                .filter(limit -> exports && facts.number(key) < series)
                .flatMap(limit -> advice(facts, key, limit, expected, meaning));
    }

    /** The broker cannot deliver to devices. For a slave only an advice: it serves while the master is away. */
    private static Optional<Finding> noDelivery(
            BrokerFacts facts, String key, String value, String expected, String why) {
        String meaning = why + "devices receive no messages that this broker stores";
        return facts.server().isMaster()
                ? Optional.of(new Finding(facts.server(), key, value, expected, Severity.NO_LIGHT_QUEUES, meaning))
                : advice(facts, key, value, expected, "while the master is away, " + meaning);
    }

    private static Optional<Finding> advice(
            BrokerFacts facts, String key, String value, String expected, String meaning) {
        return Optional.of(new Finding(facts.server(), key, value, expected, Severity.ADVICE, meaning));
    }

    private static int number(String text, int fallback) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return fallback;
        }
    }
}
