// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;

/**
 * How the cluster of a run is set up.
 *
 * @param keys the configuration keys that do not have their default, and each {@link Age}
 */
public record Variant(List<BrokerSetup> brokers, SortedMap<String, String> keys) {
    /** Not a key of the product: a limit of routes that makes the few clients a large fleet. */
    public static final String MOST_ROUTES = "mostRoutes";

    /** Not a key of the product: the number of further groups of the metadata at the start. */
    public static final String FURTHER_GROUPS = "furtherGroups";

    /** Not a key of the product: a {@link Topology}. */
    public static final String TOPOLOGY = "topology";

    /** Not a key of the product: the index of the broker that has the topic {@code b}, if not all have it. */
    public static final String ONLY_BROKER_OF_B = "onlyBrokerOfB";

    static final Set<String> OWN_KEYS = Set.of(MOST_ROUTES, FURTHER_GROUPS, TOPOLOGY, ONLY_BROKER_OF_B);

    public static final String COMPATIBLE_WITH = "compatibleWith";

    public static final String MOST_NAMES = "maxRocksDbLightQueues";

    private static final BrokerSetup PLAIN_BROKER = BrokerSetup.plain(Flavour.V5);

    public static Variant plain() {
        return new Variant(List.of(PLAIN_BROKER), new TreeMap<>());
    }

    public static Variant random(RandomGenerator random) {
        List<BrokerSetup> brokers = Stream.generate(() -> BrokerSetup.random(random))
                .limit(random.nextInt(3) == 0 ? 2 : 1)
                .toList();
        SortedMap<String, String> keys = new TreeMap<>();
        if (brokers.stream().allMatch(Variant::confirmsReplication)) {
            sometimes(random, 50, keys, "waitForSlave", "true");
        }
        sometimes(random, 20, keys, "maxFileLightQueues", "4", "30"); // buckets, at once or during the run
        sometimes(random, 20, keys, "deliverFromMemory", "false");
        sometimes(random, 50, keys, "nodeLeaseMs", "4000", "4000", "4000", "4000", "25000");
        sometimes(random, 20, keys, "maxInflight", "1", "4");
        sometimes(random, 15, keys, "routeGraceMs", "0", "500");
        sometimes(random, 15, keys, "retryIntervalSeconds", "5");
        sometimes(random, 20, keys, "storeTimeoutMs", "4000", "4000", "30000");
        sometimes(random, 20, keys, "snapshotEntries", "100");
        sometimes(random, 15, keys, "clientEvents", "true");
        sometimes(random, 30, keys, "nettyWorkerThreadNum", "1");
        if (keys.containsKey("retryIntervalSeconds")) {
            sometimes(random, 50, keys, "maxRetryTime", "1");
        }
        sometimes(random, 10, keys, COMPATIBLE_WITH, "6");
        sometimes(random, 35, keys, MOST_ROUTES, "0", "2", "8"); // summaries, at once or during the run
        sometimes(random, 50, keys, "brokerBy", "device");
        sometimes(random, 30, keys, "refreshIntervalMs", "1000"); // changes of brokers take effect under the load
        sometimes(random, 25, keys, "queueBy", "publisher");
        if (keys.containsKey("queueBy")) {
            keys.put("clientIdAsKey", "true");
        }
        if (brokers.stream().anyMatch(BrokerSetup::rocksDb)) {
            sometimes(random, 80, keys, MOST_NAMES, "20", "1000000", "1000000", "1000000"); // see UseUpNames
        }
        return new Variant(brokers, keys);
    }

    public Topology topology() {
        return Topology.valueOf(keys.getOrDefault(TOPOLOGY, Topology.SEPARATE.name()));
    }

    public OptionalInt mostRoutes() {
        String most = keys.get(MOST_ROUTES);
        return most == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(most));
    }

    public int furtherGroups() {
        return Integer.parseInt(keys.getOrDefault(FURTHER_GROUPS, "0"));
    }

    public Duration lease() {
        return Duration.ofMillis(Long.parseLong(keys.getOrDefault("nodeLeaseMs", "10000")));
    }

    public String brokerBy() {
        return keys.getOrDefault("brokerBy", "firstLevel");
    }

    public Variant with(String key, String value) {
        SortedMap<String, String> changed = new TreeMap<>(keys);
        changed.put(key, value);
        return new Variant(brokers, changed);
    }

    public Duration retryInterval() {
        return Duration.ofSeconds(Long.parseLong(keys.getOrDefault("retryIntervalSeconds", "30")));
    }

    /** Whether each new master has all acknowledged messages of clients (docs/start/existing-cluster.md). */
    public boolean survivesFailover() {
        return keys.containsKey("waitForSlave")
                || brokers.stream()
                        .map(BrokerSetup::replication)
                        .allMatch(each -> each == Replication.CONTROLLER || each == Replication.NONE);
    }

    private static boolean confirmsReplication(BrokerSetup broker) {
        return broker.replication() == Replication.SYNC_SLAVE || broker.replication() == Replication.CONTROLLER;
    }

    private static void sometimes(
            RandomGenerator random, int percent, Map<String, String> keys, String key, String... values) {
        if (random.nextInt(100) < percent) {
            keys.put(key, values[random.nextInt(values.length)]);
        }
    }

    /** The variants that are one step nearer to {@link #plain}. */
    public List<Variant> simpler() {
        List<Variant> all = new ArrayList<>();
        for (String key : keys.keySet()) {
            SortedMap<String, String> fewer = new TreeMap<>(keys);
            fewer.remove(key);
            all.add(new Variant(brokers, fewer));
        }
        if (brokers.size() > 1) {
            brokers.forEach(broker -> all.add(new Variant(List.of(broker), keys)));
        } else if (!brokers.contains(PLAIN_BROKER) && !keys.containsKey("waitForSlave")) {
            all.add(new Variant(List.of(PLAIN_BROKER), keys));
        }
        return all;
    }

    @Override
    public String toString() {
        return "brokers " + brokers + (keys.isEmpty() ? "" : ", keys " + keys);
    }
}
