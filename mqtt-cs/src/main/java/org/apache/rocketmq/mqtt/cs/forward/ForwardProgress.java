// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/**
 * Which messages of a forward are done. They end in any order, so a stored position stays at the first open message and
 * lists the later ones that are done. Event loop only; ends with its session.
 */
final class ForwardProgress {
    /** Messages that are done beyond this number are not listed, and come again after a restart. */
    static final int MOST_AHEAD = 20_000;

    private final Map<QueueName, StartPoint> starts;
    private final Map<String, Log> logs = new HashMap<>();

    /** The messages of one broker, by log position. */
    private static final class Log {
        /** When each was stored. */
        final NavigableMap<Long, Long> open = new TreeMap<>();
        /** Those that are done, behind an open one. */
        final NavigableMap<Long, QueueName> ahead = new TreeMap<>();
        /** Those that an earlier session has done. */
        final Map<QueueName, NavigableSet<Long>> inherited = new HashMap<>();
    }

    /** @param starts where the session begins to read each queue */
    ForwardProgress(Map<QueueName, StartPoint> starts, SessionState state) {
        this.starts = Map.copyOf(starts);
        starts.keySet()
                .forEach(queue -> state.sentAhead(queue)
                        .forEach((broker, done) -> logOf(broker).inherited.put(queue, new TreeSet<>(done))));
    }

    private Log logOf(String broker) {
        return logs.computeIfAbsent(broker, first -> new Log());
    }

    /** Returns false if the message needs no request, because it is done or open already. */
    boolean open(Delivery.Queued message, long storedAtMillis) {
        Log log = logOf(message.broker());
        for (Set<Long> done : log.inherited.values()) {
            if (done.contains(message.place())) {
                return false;
            }
        }
        return log.open.putIfAbsent(message.place(), storedAtMillis) == null;
    }

    void done(Delivery.Queued message) {
        Log log = logOf(message.broker());
        log.open.remove(message.place());
        if (log.ahead.size() < MOST_AHEAD) {
            log.ahead.put(message.place(), message.queue());
        }
        log.ahead.headMap(firstOpen(log)).clear();
    }

    private static long firstOpen(Log log) {
        return log.open.isEmpty() ? Long.MAX_VALUE : log.open.firstKey();
    }

    /** The messages that an earlier session has done, by broker. The reader may not have passed them yet. */
    Map<String, List<Long>> inherited() {
        Map<String, List<Long>> done = new HashMap<>();
        logs.forEach((broker, log) -> done.put(
                broker, log.inherited.values().stream().flatMap(Set::stream).toList()));
        return done;
    }

    boolean hasOpenBefore(StartPoint point) {
        return logs.entrySet().stream().anyMatch(log -> firstOpen(log.getValue()) < point.at(log.getKey()));
    }

    int openCount() {
        return logs.values().stream().mapToInt(log -> log.open.size()).sum();
    }

    /** Whether a further message can be listed when it is done. */
    boolean hasRoom() {
        for (Log log : logs.values()) {
            if (log.open.size() + log.ahead.size() >= MOST_AHEAD) {
                return false;
            }
        }
        return true;
    }

    /** When the first open message was stored; 0 if there is none. */
    long oldestAtMillis() {
        return logs.values().stream()
                .filter(log -> !log.open.isEmpty())
                .mapToLong(log -> log.open.firstEntry().getValue())
                .min()
                .orElse(0);
    }

    /**
     * The positions to store, from those up to which the session has read.
     *
     * @param read without the queues of filters that have ended
     */
    Map<QueueName, QueuePosition> positions(Map<QueueName, QueuePosition> read) {
        Map<QueueName, QueuePosition> stored = new HashMap<>();
        read.forEach((queue, position) -> stored.put(queue, withoutOpen(queue, position, read.keySet())));
        return stored;
    }

    private QueuePosition withoutOpen(QueueName queue, QueuePosition read, Set<QueueName> queues) {
        Set<String> brokers = new HashSet<>(read.early().keySet());
        brokers.addAll(logs.keySet());
        StartPoint next = read.next();
        Map<String, List<Long>> ahead = new HashMap<>();
        for (String broker : brokers) {
            Log log = logOf(broker);
            long start = starts.getOrDefault(queue, StartPoint.EARLIEST).at(broker);
            long from = Math.min(next.at(broker), Math.max(start, firstOpen(log)));
            next = from == next.at(broker) ? next : next.with(broker, from);
            // A message that was read from the queue of a former filter may be in this queue too. When that filter has
            // ended, only this list keeps the next session from sending the message again
            // (ForwardPositionsTest#listsWhatWasDoneForAFilterThatHasEnded).
            Predicate<QueueName> isListed = source -> source.equals(queue) || !queues.contains(source);
            NavigableSet<Long> done = new TreeSet<>(read.earlyAt(broker));
            done.removeIf(log.open::containsKey);
            log.ahead.forEach((position, source) -> {
                if (isListed.test(source)) {
                    done.add(position);
                }
            });
            NavigableSet<Long> inherited = log.inherited.get(queue);
            if (inherited != null) {
                inherited.headSet(from).clear();
            }
            log.inherited.forEach((source, positions) -> {
                if (isListed.test(source)) {
                    done.addAll(positions);
                }
            });
            ahead.put(broker, done.tailSet(from).stream().limit(MOST_AHEAD).toList());
        }
        return new QueuePosition(null, next, ahead);
    }
}
