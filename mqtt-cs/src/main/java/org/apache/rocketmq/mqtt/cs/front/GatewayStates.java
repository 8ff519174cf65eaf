// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the event loops know of the gateways, for operators. Thread-safe. */
final class GatewayStates {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayStates.class);

    private final int eventLoops;
    private final Map<String, Map<Entry, Availability>> byGateway = new TreeMap<>();

    /** The state of one link; only its event loop changes it. */
    final class Entry {
        private final String gateway;
        volatile int streams;
        private @Nullable Availability last;

        private Entry(String gateway) {
            this.gateway = gateway;
        }

        void set(Availability availability) {
            if (availability != last) {
                last = availability;
                change(gateway, links -> links.put(this, availability));
            }
        }

        void remove() {
            change(gateway, links -> links.remove(this));
        }
    }

    GatewayStates(int eventLoops) {
        this.eventLoops = eventLoops;
    }

    Entry newEntry(InetSocketAddress gateway) {
        return new Entry(nameOf(gateway));
    }

    private static String nameOf(InetSocketAddress gateway) {
        return NetUtil.toSocketAddressString(gateway);
    }

    private synchronized void change(String gateway, Consumer<Map<Entry, Availability>> change) {
        String before = stateOf(gateway);
        boolean wasStopping = linksOf(gateway).values().stream().anyMatch(Availability::isStopping);
        change.accept(byGateway.computeIfAbsent(gateway, absent -> new HashMap<>()));
        byGateway.values().removeIf(Map::isEmpty);
        // one link can end before the others have heard of the stop
        boolean isStale = wasStopping && linksOf(gateway).containsValue(Availability.READY);
        if (!isStale && !stateOf(gateway).equals(before)) {
            LOG.info("gateway={} state={}", gateway, stateOf(gateway));
        }
    }

    private Map<Entry, Availability> linksOf(String gateway) {
        return byGateway.getOrDefault(gateway, Map.of());
    }

    private String stateOf(String gateway) {
        return linksOf(gateway).values().stream()
                .max(Comparator.naturalOrder())
                .map(state -> state.name().toLowerCase(Locale.ROOT))
                .orElse("unreachable");
    }

    /** The number of gateways that take streams from all event loops. */
    synchronized int ready() {
        return (int) byGateway.values().stream()
                .filter(links -> links.values().stream()
                                .filter(Availability::takesStreams)
                                .count()
                        >= eventLoops)
                .count();
    }

    /** A line for each gateway that is configured or linked. */
    synchronized List<String> lines(Set<InetSocketAddress> configured) {
        Set<String> gateways = new TreeSet<>(byGateway.keySet());
        configured.forEach(address -> gateways.add(nameOf(address)));
        return gateways.stream().map(this::lineOf).toList();
    }

    private String lineOf(String gateway) {
        int streams = linksOf(gateway).keySet().stream()
                .mapToInt(link -> link.streams)
                .sum();
        return "gateway=" + gateway + " state=" + stateOf(gateway) + " connections=" + streams;
    }
}
