// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * The latest {@link Probe} of each sender that has reached this member recently. The word of a sender ends when it
 * falls silent, because it may be dead. Safe for any thread.
 */
final class ReceivedProbes {

    /** More than two pauses between the probes of a member, or of a gateway that has a complaint. */
    static final Duration KEPT = Duration.ofMillis(2_500);

    /** Further senders are ignored. */
    static final int MOST_SENDERS = 4_096;

    private final Host host;
    private final Map<Sender, Received> latest = new HashMap<>(); // guarded by this

    private record Sender(String name, boolean isMember) {}

    private record Received(Probe probe, long atNanos) {}

    ReceivedProbes(Host host) {
        this.host = host;
    }

    synchronized void add(Probe probe) {
        Sender sender = new Sender(probe.sender(), probe.isOfMember());
        if (latest.size() < MOST_SENDERS || latest.containsKey(sender)) {
            latest.put(sender, new Received(probe, host.nanos()));
        }
    }

    Set<String> members() {
        return senders(true);
    }

    Set<String> gateways() {
        return senders(false);
    }

    /** By the address of a member, the gateways that say that they do not reach it. */
    Map<String, Set<String>> complaints() {
        Map<String, Set<String>> complaints = new HashMap<>();
        for (Probe probe : recent()) {
            for (String member : probe.unreached()) {
                complaints.computeIfAbsent(member, any -> new HashSet<>()).add(probe.sender());
            }
        }
        return complaints;
    }

    private Set<String> senders(boolean areMembers) {
        return recent().stream()
                .filter(probe -> probe.isOfMember() == areMembers)
                .map(Probe::sender)
                .collect(Collectors.toSet());
    }

    private synchronized List<Probe> recent() {
        long now = host.nanos();
        latest.values().removeIf(each -> now - each.atNanos() > KEPT.toNanos());
        return latest.values().stream().map(Received::probe).toList();
    }
}
