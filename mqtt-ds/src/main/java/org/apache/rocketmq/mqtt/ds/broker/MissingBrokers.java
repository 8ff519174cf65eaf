// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores in the metadata where masters are, and since when they are missing. Otherwise a gateway that starts could not
 * ask one that the name server lacks, and would wait anew for one that was removed long ago: see {@link
 * Broker#isMissing}. Thread-safe.
 */
final class MissingBrokers {

    private static final Logger LOG = LoggerFactory.getLogger(MissingBrokers.class);
    private static final String PREFIX = "broker/";
    private static final String SUFFIX = "/missing";

    /** Followed by the address, since a bookmark's value is a number. */
    private static final String ADDRESS = "/address/";

    private static final long ABSENT = -1;

    private final Bookmarks bookmarks;
    private final BrokerTable brokers;
    private final Set<String> stored = ConcurrentHashMap.newKeySet(); // keys, as loaded or last written by this node

    MissingBrokers(Bookmarks bookmarks, BrokerTable brokers) {
        this.bookmarks = bookmarks;
        this.brokers = brokers;
    }

    /** To be called when the brokers of the last run are restored, before the name server is asked. */
    CompletionStage<Void> load() {
        return bookmarks.load(PREFIX).thenAccept(found -> {
            for (Broker broker : brokers.all()) {
                stored.addAll(addressKeysIn(found.keySet(), broker));
                Long sinceMillis = found.get(keyOf(broker));
                if (sinceMillis != null) {
                    stored.add(keyOf(broker));
                    broker.missingFor(TimeUnit.MILLISECONDS.toNanos(
                            Math.max(0, broker.host().millis() - sinceMillis)));
                }
            }
        });
    }

    /** Where gateways have last seen the master. */
    List<String> lastAddresses(Broker broker) {
        int from = addressPrefix(broker).length();
        return addressKeysIn(stored, broker).stream()
                .map(key -> key.substring(from))
                .toList();
    }

    /** Writes only if a master has left, returned or moved. A write that fails is repeated by the next call. */
    void save() {
        Map<String, Long> changes = new HashMap<>();
        for (Broker broker : brokers.all()) {
            boolean hasMaster = broker.hasMaster();
            if (hasMaster == stored.contains(keyOf(broker))) {
                long sinceMillis = broker.host().millis() - TimeUnit.NANOSECONDS.toMillis(broker.nanosSinceListed());
                changes.put(keyOf(broker), hasMaster ? ABSENT : sinceMillis);
            }
            String address = addressPrefix(broker) + broker.address();
            List<String> known = addressKeysIn(stored, broker);
            if (hasMaster && !known.equals(List.of(address))) {
                known.forEach(key -> changes.put(key, ABSENT));
                changes.put(address, 1L);
            }
        }
        if (changes.isEmpty()) {
            return;
        }
        bookmarks.saveIf(Map.of(), changes).whenComplete((done, fault) -> {
            if (fault == null) {
                changes.forEach(this::written);
            } else {
                LOG.debug("the missing brokers cannot be stored: {}", fault.toString());
            }
        });
    }

    private void written(String key, long value) {
        if (value == ABSENT) {
            stored.remove(key);
        } else {
            stored.add(key);
        }
    }

    private static List<String> addressKeysIn(Set<String> keys, Broker broker) {
        String prefix = addressPrefix(broker);
        return keys.stream().filter(key -> key.startsWith(prefix)).sorted().toList();
    }

    private static String addressPrefix(Broker broker) {
        return PREFIX + broker.name() + ADDRESS;
    }

    private static String keyOf(Broker broker) {
        return PREFIX + broker.name() + SUFFIX;
    }
}
