// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest connects, disconnects, failed subscriptions, expired messages, dead letters and pauses of this gateway in memory.
 * Safe for any thread.
 */
public final class ClientHistory {

    /** Reconnects are counted for this time. */
    static final long RECENT_MILLIS = 600_000;

    /** The end of a connection that its client closed with a normal DISCONNECT. */
    private static final String NORMAL_END = "disconnect";

    private static final int MAX_EVENTS = 50_000;
    /** 4 MB, for about as many connects and disconnects. */
    private static final int BLOCKS = 64;

    /** Enough to see a pattern. */
    private static final int MAX_ADDRESSES = 5;

    private final ConnectionLog connections;
    private final Latest<ClientEvent> others = new Latest<>(MAX_EVENTS);
    private final Latest<Pauses> pauses = new Latest<>(MAX_EVENTS);
    private final LongSupplier clock;
    private volatile Tenants tenants = Tenants.none();
    private final long createdAtMillis;

    /** @param clock milliseconds since 1970 */
    ClientHistory(LongSupplier clock) {
        this.clock = clock;
        this.createdAtMillis = clock.getAsLong();
        this.connections = new ConnectionLog(BLOCKS, createdAtMillis);
    }

    /**
     * How often a client connected recently.
     *
     * @param takeovers how many of its connections ended because the same client id connected again
     * @param addresses different IP addresses from which it connected
     * @param ends how often its connections ended for each reason; null: from a gateway that does not count them
     */
    public record Reconnects(
            String client,
            int connects,
            int takeovers,
            Collection<String> addresses,
            @Nullable Map<String, Integer> ends) {

        /** The counts of another gateway together with these. */
        public Reconnects plus(Reconnects other) {
            TreeSet<String> both = new TreeSet<>(addresses);
            both.addAll(other.addresses);
            Map<String, Integer> sums = new TreeMap<>(ends == null ? Map.of() : ends);
            if (other.ends != null) {
                other.ends.forEach((reason, count) -> sums.merge(reason, count, Integer::sum));
            }
            return new Reconnects(client, connects + other.connects, takeovers + other.takeovers, both, sums);
        }

        /**
         * How many connections the client did not close with a normal DISCONNECT, with the present one. A device that
         * wakes for each message has few.
         */
        public int withoutDisconnect() {
            return Math.max(0, connects - (ends == null ? 0 : ends.getOrDefault(NORMAL_END, 0)));
        }

        /**
         * The most frequent reason for the end of a connection; null if none has ended.
         *
         * @param isAny false: leaves out connections that the client closed with a normal DISCONNECT
         */
        public @Nullable String usualEnd(boolean isAny) {
            return ends == null
                    ? null
                    : ends.entrySet().stream()
                            .filter(each -> isAny || !each.getKey().equals(NORMAL_END))
                            .max(Map.Entry.comparingByValue())
                            .map(Map.Entry::getKey)
                            .orElse(null);
        }
    }

    /** How often a limit has stopped the reading from a client, and when it last did. */
    public record Pauses(ClientId client, String limit, long count, long atMillis) {}

    void slowed(ClientId client, String limit) {
        pauses.add(new Pauses(client, limit, 1, clock.getAsLong()));
    }

    /** One entry for each limit. */
    public Collection<Pauses> pausesOf(ClientId client) {
        Map<String, Pauses> byLimit = new TreeMap<>();
        pauses.stream()
                .filter(each -> each.client.equals(client) && !tenants.predates(client.value(), each.atMillis))
                .forEach(each -> byLimit.merge(
                        each.limit, each, (sum, last) -> new Pauses(client, last.limit, sum.count + 1, last.atMillis)));
        return byLimit.values();
    }

    /** Hides what is older than its tenant. */
    void follow(Tenants present) {
        tenants = present;
    }

    void add(ClientEvent event) {
        switch (event.change()) {
            case Connected _, Disconnected _ -> {
                if (!connections.add(event)) {
                    others.add(event);
                }
            }
            case NotSubscribed _, MessagesExpired _, DeadLetter _ -> others.add(event);
            case Subscribed _, Unsubscribed _, Refused _ -> {}
        }
    }

    private Stream<ClientEvent> events() {
        return Stream.concat(connections.stream(), others.stream())
                .filter(each -> !tenants.predates(each.client().value(), each.atMillis()));
    }

    /** The events of a client, in any order. */
    public List<ClientEvent> of(ClientId client) {
        return events().filter(each -> each.client().equals(client)).toList();
    }

    /** Since when no event is missing. */
    public long sinceMillis() {
        return Math.max(connections.sinceMillis(), others.since(createdAtMillis, ClientEvent::atMillis));
    }

    /**
     * The clients that connected at least twice.
     *
     * @param value the clients with the largest one are first
     */
    public List<Reconnects> reconnecting(ToIntFunction<Reconnects> value, int most) {
        long since = clock.getAsLong() - RECENT_MILLIS;
        Map<ClientId, Count> counts = new HashMap<>();
        events().filter(event -> event.atMillis() >= since)
                .forEach(event -> counts.computeIfAbsent(event.client(), client -> new Count())
                        .add(event.change()));
        return counts.entrySet().stream()
                .filter(each -> each.getValue().connects > 1)
                .map(each -> each.getValue().of(each.getKey()))
                .sorted(Comparator.comparingInt(value).reversed())
                .limit(most)
                .toList();
    }

    private static final class Count {
        private int connects;
        private int takeovers;
        private final TreeSet<String> addresses = new TreeSet<>();
        private final TreeMap<String, Integer> ends = new TreeMap<>();

        void add(ClientEvent.Change change) {
            if (change instanceof Connected connected) {
                connects++;
                if (addresses.size() < MAX_ADDRESSES) {
                    addresses.add(connected.connection().address());
                }
            } else if (change instanceof Disconnected disconnected) {
                takeovers += disconnected.successor() == null ? 0 : 1;
                ends.merge(disconnected.reason(), 1, Integer::sum);
            }
        }

        Reconnects of(ClientId client) {
            return new Reconnects(client.value(), connects, takeovers, addresses, ends);
        }
    }
}
