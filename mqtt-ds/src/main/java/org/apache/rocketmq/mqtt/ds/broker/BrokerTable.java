// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All brokers ever known, by name, from the name server or the metadata. None is ever removed. Thread-safe. */
final class BrokerTable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerTable.class);

    /** The longest interval at which a broker registers with its name servers. */
    private static final long REGISTRATION_NANOS = 60_000_000_000L;

    private final Host host;
    private final CommitLogStateStore store;
    private final Map<String, Broker> brokers = new ConcurrentHashMap<>();

    BrokerTable(Host host, CommitLogStateStore store) {
        this.host = host;
        this.store = store;
    }

    private Broker newBroker(String name, String address) {
        return new Broker(host, name, address, store.find(name));
    }

    /** Adds the brokers of the last run. They have no address until the name server lists them. */
    void restore() {
        for (String name : store.brokers()) {
            Broker broker = newBroker(name, "");
            broker.listed(Map.of(), false);
            if (store.isRemoved(name)) {
                broker.forget();
            }
            brokers.putIfAbsent(name, broker);
        }
    }

    /** Adds new brokers, and updates the addresses of the masters: see {@link #list}. */
    void learn(Map<String, Map<Long, String>> servers) {
        servers.forEach((name, addresses) -> {
            String master = addresses.get(MixAll.MASTER_ID);
            if (master == null) {
                return;
            }
            Broker known = brokers.get(name);
            if (known == null) {
                Broker broker = newBroker(name, master);
                if (brokers.putIfAbsent(name, broker) == null) {
                    LOG.debug("broker={} found", broker);
                }
            } else if (!known.address().equals(master)) {
                if (!known.address().isEmpty()) { // brokers of the last run have none yet
                    LOG.info("broker={} has moved to {}", known, master);
                }
                known.moveTo(master);
            }
        });
    }

    /** Returns the known brokers whose master is listed again. {@code answering}: masters up but not listed. */
    List<Broker> list(Map<String, Map<Long, String>> servers, Set<Broker> answering) {
        List<Broker> returned = new ArrayList<>();
        learn(servers);
        brokers.forEach((name, broker) -> {
            Map<Long, String> addresses = servers.getOrDefault(name, Map.of());
            boolean isMasterListed = addresses.containsKey(MixAll.MASTER_ID);
            boolean answers = answering.contains(broker);
            if (isMasterListed && !broker.hasMaster()) {
                returned.add(broker);
            } else if (!isMasterListed && !answers && broker.hasMaster()) {
                LOG.warn("broker={} is missing in the list of the name server; its slaves: {}", broker, addresses);
            }
            broker.listed(addresses, answers);
        });
        return returned;
    }

    /** The masters that were listed within a registration interval, but not now: the name server may have restarted. */
    List<Broker> recentlyListed(Map<String, Map<Long, String>> servers) {
        return brokers.values().stream()
                .filter(broker -> broker.answers() && broker.nanosSinceListed() < REGISTRATION_NANOS)
                .filter(broker -> !servers.getOrDefault(broker.name(), Map.of()).containsKey(MixAll.MASTER_ID))
                .toList();
    }

    /** The masters that are not listed, but would still register in time if they run. */
    List<Broker> recentlyMissing() {
        return brokers.values().stream()
                .filter(broker -> broker.isMissing() && broker.nanosSinceListed() < REGISTRATION_NANOS)
                .toList();
    }

    /** Whether a master or slave of any broker has the address. It may be an unlisted one with a new name. */
    boolean listsServerAt(String address) {
        return brokers.values().stream()
                .anyMatch(broker -> (broker.hasMaster() && broker.address().equals(address))
                        || broker.slaves().stream()
                                .anyMatch(slave -> slave.address().equals(address)));
    }

    Collection<Broker> all() {
        return brokers.values();
    }

    Collection<Broker> listed() {
        return brokers.values().stream().filter(Broker::isListed).toList();
    }

    @Nullable
    Broker find(String name) {
        Broker broker = brokers.get(name);
        return broker == null || (broker.address().isEmpty() && !broker.isListed()) ? null : broker;
    }
}
