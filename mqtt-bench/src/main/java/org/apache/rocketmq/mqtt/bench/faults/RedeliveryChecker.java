// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Checks which messages of QoS 1 a subscriber gets again. An acknowledged message must not come again, and an
 * unacknowledged one must, with DUP and its packet id [MQTT-4.4.0-1]. A PUBACK counts once the gateway has answered a
 * later PINGREQ; until then, the gateway may have it or not. Times are those of {@link System#nanoTime()}. Safe for any
 * thread; it keeps an entry for each delivery.
 */
final class RedeliveryChecker {
    static final String REPEATED = "acknowledged messages came again";
    static final String CHANGED = "unacknowledged messages came again without DUP or with another packet id";
    static final String FORGOTTEN = "unacknowledged messages did not come again";

    /** How long an acknowledgement may be only in memory: the default of commitIntervalMs, and its way. */
    private static final long UNSTORED_NANOS = TimeUnit.MILLISECONDS.toNanos(1_100);

    /** How long a gateway may need to use a broker or the metadata again after their fault. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** @param sinceNanos when the client acknowledged the message, or else when it got it */
    record Violation(String what, String client, Stamp message, long sinceNanos) {}

    private enum State {
        UNACKNOWLEDGED,
        /** The client wrote PUBACK. */
        WRITTEN,
        /** The gateway has read the PUBACK. */
        CONFIRMED
    }

    /** The latest arrival of a message at a client. */
    private static final class Delivery {
        final int packetId;

        /** Index in {@link Client#gateways}. */
        final int connection;

        State state = State.UNACKNOWLEDGED;
        long sinceNanos;

        Delivery(int packetId, int connection, long arrivedNanos) {
            this.packetId = packetId;
            this.connection = connection;
            this.sinceNanos = arrivedNanos;
        }
    }

    private static final class Client {
        // valid for session
        /** Of each connection. */
        final List<Integer> gateways = new ArrayList<>();

        final Map<Stamp, Delivery> deliveries = new HashMap<>();

        /** Its own messages of QoS 1 without PUBACK. */
        final Set<Stamp> publishing = new HashSet<>();

        boolean clean;

        // valid for connection
        final Map<Integer, Delivery> byPacketId = new HashMap<>();
        final Queue<Delivery> written = new ArrayDeque<>();
    }

    private final List<InjectedFault> faults;
    private final Map<String, Client> clients = new TreeMap<>();

    /** Messages published at QoS 1 that may be stored twice, so that a second arrival can be a message of its own. */
    private final Set<Stamp> republished = new HashSet<>();

    private final List<Violation> violations = new ArrayList<>();
    private long confirmed;
    private long resent;
    private long excused;

    /** @param faults grows during the run */
    RedeliveryChecker(List<InjectedFault> faults) {
        this.faults = faults;
    }

    private Client client(String name) {
        return clients.computeIfAbsent(name, _ -> new Client());
    }

    synchronized void connected(String name, int gateway, boolean clean) {
        Client client = client(name);
        client.clean = clean;
        client.gateways.add(gateway);
        if (clean) {
            client.deliveries.clear();
        }
    }

    synchronized void disconnected(String name) {
        Client client = client(name);
        client.byPacketId.clear();
        client.written.clear();
        republished.addAll(client.publishing);
    }

    /** A client publishes a message at QoS 1. */
    synchronized void published(String name, Stamp message) {
        client(name).publishing.add(message);
    }

    /** The publisher has the PUBACK. If a broker did not answer meanwhile, the gateway may have sent it twice. */
    synchronized void stored(String name, Stamp message, long now) {
        client(name).publishing.remove(message);
        if (brokerFailed(message.dueNanos(), now)) {
            republished.add(message);
        }
    }

    /** Final when the publisher has the PUBACK. */
    synchronized boolean mayBeStoredTwice(Stamp message) {
        return republished.contains(message);
    }

    synchronized void arrived(String name, Stamp message, int packetId, boolean dup, long now) {
        Client client = client(name);
        Delivery delivery = new Delivery(packetId, client.gateways.size() - 1, now);
        client.byPacketId.put(packetId, delivery);
        Delivery before = client.deliveries.put(message, delivery);
        if (before == null) {
            return;
        }
        boolean acknowledged = before.state == State.CONFIRMED;
        if (!acknowledged && dup && packetId == before.packetId) {
            resent++;
        } else if (mayBeCopy(message, before, now) || mayBeLost(client, before, now)) {
            excused++;
        } else {
            violations.add(new Violation(acknowledged ? REPEATED : CHANGED, name, message, before.sinceNanos));
        }
    }

    /** Whether the message may be in the queue twice: after a send without an answer, or an entry that was lost. */
    private boolean mayBeCopy(Stamp message, Delivery first, long now) {
        long due = message.dueNanos();
        boolean isUnanswered = clients.values().stream().anyMatch(client -> client.publishing.contains(message));
        return republished.contains(message)
                || faults.stream()
                        .filter(one -> one.fault.failsBroker()
                                && one.touches(first.sinceNanos - RECOVERY_NANOS, until(first, RECOVERY_NANOS, now)))
                        .anyMatch(one -> isUnanswered || one.touches(due - RECOVERY_NANOS, due) || one.mayCutLog());
    }

    /** Whether a later connection may lack what the session knew of a delivery. */
    private boolean mayBeLost(Client client, Delivery delivery, long now) {
        List<Integer> gateways = client.gateways.subList(delivery.connection, client.gateways.size());
        if (gateways.size() == 1) {
            return false;
        }
        long from = delivery.sinceNanos;
        long stored = until(delivery, UNSTORED_NANOS, now);
        // Without a leader the progress stays in memory, but the next gateway gets it from there.
        boolean lacksLeader =
                faults.stream().anyMatch(one -> one.lostLeader() && one.touches(from - RECOVERY_NANOS, stored));
        return faults.stream()
                .filter(one -> one.touches(from, lacksLeader ? now : stored))
                .anyMatch(one ->
                        gateways.stream().anyMatch(each -> one.lost(each) || (lacksLeader && one.stopped(each))));
    }

    /** The end of a time after a confirmed acknowledgement; without one, the present. */
    private static long until(Delivery delivery, long nanos, long now) {
        long from = delivery.sinceNanos;
        return delivery.state == State.CONFIRMED && now - from > nanos ? from + nanos : now;
    }

    private boolean brokerFailed(long from, long to) {
        return faults.stream().anyMatch(one -> one.fault.failsBroker() && one.touches(from, to));
    }

    /** The client writes its last acknowledgement for a packet id, of any QoS. */
    synchronized void acknowledged(String name, int packetId, long now) {
        Client client = client(name);
        Delivery delivery = client.byPacketId.remove(packetId);
        if (delivery != null) {
            delivery.state = State.WRITTEN;
            delivery.sinceNanos = now;
            client.written.add(delivery);
        }
    }

    /** The gateway has answered a PINGREQ of the current connection. */
    synchronized void answered(String name, long askedNanos) {
        Queue<Delivery> written = client(name).written;
        while (!written.isEmpty() && written.element().sinceNanos - askedNanos < 0) {
            written.remove().state = State.CONFIRMED;
            confirmed++;
        }
    }

    /** Only when all persistent subscribers are connected, and no more messages are on their way. */
    synchronized List<Violation> violations() {
        List<Violation> all = new ArrayList<>(violations);
        clients.forEach((name, client) -> client.deliveries.forEach((message, delivery) -> {
            if (!client.clean && delivery.state == State.UNACKNOWLEDGED) {
                all.add(new Violation(FORGOTTEN, name, message, delivery.sinceNanos));
            }
        }));
        return all;
    }

    /** Adds the counts and all faults, under the conditions of {@link #violations()}. */
    synchronized void describe(Report report) {
        report.put("redelivery", "acknowledgements_confirmed", confirmed);
        report.put("redelivery", "again_with_dup_and_packet_id", resent);
        report.put("redelivery", "again_after_a_fault", excused);
        Map<String, Integer> counts = new TreeMap<>();
        violations().forEach(one -> counts.merge(one.what() + " (" + one.client() + ")", 1, Integer::sum));
        counts.forEach((what, count) -> report.fault(count + " " + what));
    }
}
