// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** What a master or slave reports about itself; empty if unknown. {@code refusal}: the rejected request and why. */
public record BrokerFacts(
        Server server, String version, Map<String, String> configuration, LightQueuePull pull, String refusal) {

    /** RocketMQ's default of {@code maxLmqConsumeQueueNum}. */
    static final int DEFAULT_QUOTA = 20_000;

    /** RocketMQ's default of {@code fileReservedTime}. */
    public static final Duration DEFAULT_RETENTION = Duration.ofDays(3);

    /** A master (id 0) or slave of a broker, at {@code host:port}. */
    public record Server(String cluster, String broker, long id, String address) {

        public boolean isMaster() {
            return id == 0;
        }

        @Override
        public String toString() {
            return broker + "@" + address + (isMaster() ? "" : " (slave " + id + ")");
        }
    }

    public BrokerFacts {
        configuration = Map.copyOf(configuration);
    }

    /** Parses a broker configuration: one {@code key=value} per line. */
    public static Map<String, String> configuration(String text) {
        Map<String, String> settings = new TreeMap<>();
        text.lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                settings.put(
                        line.substring(0, equals).trim(),
                        line.substring(equals + 1).trim());
            }
        });
        return settings;
    }

    public boolean hasConfiguration() {
        return !configuration.isEmpty();
    }

    /** The value of a setting; empty if this version does not have it or the configuration is unknown. */
    public Optional<String> setting(String key) {
        return Optional.ofNullable(configuration.get(key));
    }

    /** Whether a setting exists and is {@code true}. */
    public boolean isOn(String key) {
        return Boolean.parseBoolean(configuration.get(key));
    }

    /** The value of a numeric setting; 0 if this version does not have it or the configuration is unknown. */
    long number(String key) {
        try {
            return Long.parseLong(configuration.getOrDefault(key, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Whether a master answers a send with success only if a slave has the message: see {@code CommitLog.handleHA} of
     * RocketMQ. In controller mode it waits for the slaves that are in sync, and there may be none.
     */
    public boolean waitsForSlave() {
        if (isOn("enableDLegerCommitLog")) {
            return setting("dLegerPeers").orElse("").matches(".+;.+"); // a majority of two is two
        }
        if (!setting("brokerRole").orElse("").equals("SYNC_MASTER")
                || isOn("enableControllerMode")
                || isOn("duplicationEnable")) {
            return false;
        }
        return isBefore(5, 0, 0)
                || (number("inSyncReplicas") > 1
                        && (!isOn("enableAutoInSyncReplicas") || number("minInSyncReplicas") > 1));
    }

    /** False for RocksDB, alone or beside the files of other topics: see {@code CombineConsumeQueueStore} of RocketMQ. */
    public boolean keepsLightQueuesInFiles() {
        boolean isCombined = isOn("rocksdbCQDoubleWriteEnable")
                && ((isOn("combineCQUseRocksdbForLmq") && !isBefore(5, 5, 0))
                        || (isRocksDb(configuration, "combineCQLoadingCQTypes") && !isBefore(5, 3, 4)));
        return !isCombined && !isRocksDb(configuration, "storeType");
    }

    /** False for an unknown release. A broker also reports the keys of its file that only later releases use. */
    public boolean isBefore(int major, int minor, int patch) {
        return release().filter(known -> known.isBefore(major, minor, patch)).isPresent();
    }

    /** Whether a setting that names a kind of store has that of RocksDB. */
    public static boolean isRocksDb(Map<String, String> configuration, String key) {
        return "defaultRocksDB".equalsIgnoreCase(configuration.get(key));
    }

    /** How long the broker keeps messages, unless its disk is full. */
    public Duration retention() {
        String key = "fileReservedTime";
        return setting(key).isPresent() ? Duration.ofHours(number(key)) : DEFAULT_RETENTION;
    }

    /** The quota of light queues, if the broker enforces it. RocketMQ 4.9 always does. */
    public OptionalLong lightQueueQuota() {
        String key = "maxLmqConsumeQueueNum";
        return isBefore(5, 0, 0) || isOn("enableLmqQuota")
                ? OptionalLong.of(setting(key).isPresent() ? number(key) : DEFAULT_QUOTA)
                : OptionalLong.empty();
    }

    public Optional<BrokerVersion> release() {
        return BrokerVersion.parse(version);
    }

    /** The version for display, such as 5.5.0; the reported text if it has another format. */
    public String versionText() {
        return release().map(BrokerVersion::toString).orElse(version.isEmpty() ? "unknown version" : version);
    }
}
