// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores in the metadata since when masters are missing. Otherwise each gateway that starts would wait anew for a
 * broker that was removed long ago: see {@link Broker#isMissing}. Thread-safe.
 */
final class MissingBrokers {

    private static final Logger LOG = LoggerFactory.getLogger(MissingBrokers.class);
    private static final String PREFIX = "broker/";
    private static final String SUFFIX = "/missing";
    private static final long ABSENT = -1;

    private final Bookmarks bookmarks;
    private final BrokerTable brokers;
    private final Set<Broker> stored = ConcurrentHashMap.newKeySet(); // as loaded or last written by this node

    MissingBrokers(Bookmarks bookmarks, BrokerTable brokers) {
        this.bookmarks = bookmarks;
        this.brokers = brokers;
    }

    /** To be called when the brokers of the last run are restored, before the name server is asked. */
    CompletionStage<Void> load() {
        return bookmarks.load(PREFIX).thenAccept(found -> {
            for (Broker broker : brokers.all()) {
                Long sinceMillis = found.get(keyOf(broker));
                if (sinceMillis != null) {
                    stored.add(broker);
                    broker.missingFor(TimeUnit.MILLISECONDS.toNanos(
                            Math.max(0, broker.host().millis() - sinceMillis)));
                }
            }
        });
    }

    /** Writes only if a master has left or returned. A write that fails is repeated by the next call. */
    void save() {
        Map<String, Long> changes = new HashMap<>();
        Map<Broker, Boolean> isMissing = new HashMap<>();
        for (Broker broker : brokers.all()) {
            boolean hasMaster = broker.hasMaster();
            if (hasMaster == stored.contains(broker)) {
                long sinceMillis = broker.host().millis() - TimeUnit.NANOSECONDS.toMillis(broker.nanosSinceListed());
                changes.put(keyOf(broker), hasMaster ? ABSENT : sinceMillis);
                isMissing.put(broker, !hasMaster);
            }
        }
        if (changes.isEmpty()) {
            return;
        }
        bookmarks.saveIf(Map.of(), changes).whenComplete((done, fault) -> {
            if (fault == null) {
                isMissing.forEach(this::written);
            } else {
                LOG.debug("the missing brokers cannot be stored: {}", fault.toString());
            }
        });
    }

    private void written(Broker broker, boolean isMissing) {
        if (isMissing) {
            stored.add(broker);
        } else {
            stored.remove(broker);
        }
    }

    private static String keyOf(Broker broker) {
        return PREFIX + broker.name() + SUFFIX;
    }
}
