// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Judges clients that must notice nothing but a pause. Unlike MQTT, it allows no loss and no repeat at any QoS. Safe for
 * any thread.
 */
final class ContinuityChecker {

    private static final int EXAMPLES = 3;

    /** How a server tells others that a client is gone. */
    enum Notice {
        WILL("wills"),
        OFFLINE_EVENT("offline events");

        private final String plural;

        Notice(String plural) {
            this.plural = plural;
        }
    }

    private record Due(Notice notice, String client) {}

    final DeliveryChecker deliveries = new DeliveryChecker();

    /** The clients, by what happened to them. */
    private final Map<String, List<String>> findings = new TreeMap<>();

    private final Set<Due> due = new LinkedHashSet<>();
    private final Map<Notice, Integer> falseNotices = new EnumMap<>(Notice.class);
    private int disconnects;

    synchronized void found(String what, String client) {
        findings.computeIfAbsent(what, _ -> new ArrayList<>()).add(client);
    }

    synchronized void disconnected(String client, String reason) {
        disconnects++;
        found("connections ended (" + reason + ")", client);
    }

    /** The client closes its connection without DISCONNECT, so each notice must arrive once. */
    synchronized void dropped(String client) {
        for (Notice notice : Notice.values()) {
            due.add(new Due(notice, client));
        }
    }

    synchronized void arrived(Notice notice, String client) {
        if (!due.remove(new Due(notice, client))) {
            falseNotices.merge(notice, 1, Integer::sum);
            found("false " + notice.plural, client);
        }
    }

    synchronized int disconnects() {
        return disconnects;
    }

    synchronized int noticesDue() {
        return due.size();
    }

    /** For a row of the report. Only when no more messages are on their way. */
    synchronized Map<String, Object> counts() {
        Map<String, Object> counts = Report.map("disconnects", disconnects);
        counts.put("wills", falseNotices.getOrDefault(Notice.WILL, 0));
        counts.put("offline_events", falseNotices.getOrDefault(Notice.OFFLINE_EVENT, 0));
        counts.put("lost", deliveries.undelivered(0) + deliveries.unacknowledged());
        counts.put("repeated", deliveries.repeats());
        counts.put("out_of_order", deliveries.outOfOrder());
        return counts;
    }

    /** Only when no more messages are on their way. */
    synchronized List<String> faults() {
        Map<String, List<String>> all = new TreeMap<>(findings);
        BiConsumer<String, String> add = (what, about) ->
                all.computeIfAbsent(what, _ -> new ArrayList<>()).add(about);
        due.forEach(one -> add.accept(one.notice.plural + " of closed connections missing", one.client));
        deliveries.inexactPaths(add);
        List<String> faults = new ArrayList<>(deliveries.faults());
        all.forEach((what, about) -> faults.add(about.size() + " " + what + ", for example "
                + about.stream().distinct().limit(EXAMPLES).collect(Collectors.joining(", "))));
        return faults;
    }
}
