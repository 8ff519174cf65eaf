// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares what was published and acknowledged with what was delivered, and finds lost, repeated and out-of-order
 * messages. A flow is what one publisher sends to one topic. Safe for any thread; it keeps eight bytes for each
 * message, and a bit for each delivery.
 */
public final class DeliveryChecker {
    private static final int MOST_VIOLATIONS = 100_000;

    /** Of the report, in this order. */
    private static final String COLUMNS = "published acknowledged due delivered missing duplicated with_dup_flag "
            + "out_of_order across_topics reordered wrong_qos forbidden never_published";

    /** One message that broke a promise on its way to one receiver. */
    public record Violation(String what, String receiver, int flow, int sequence, long publishedNanos) {}

    /** Tells whether a message published at one moment may arrive after one that was published later. */
    public interface Reordering {
        boolean mayHappen(int publishQos, long fromNanos, long toNanos);
    }

    private static final class Flow {
        final int number;
        final int qos;
        final boolean ordered;
        final BitSet acknowledged = new BitSet();
        final BitSet forbidden = new BitSet();
        long[] publishedNanos = new long[4];

        /** The publisher that keeps its order across this topic and its others, or -1. */
        int publisher = -1;

        int sent;
        int withdrawn;

        Flow(int number, int qos, boolean ordered) {
            this.number = number;
            this.qos = qos;
            this.ordered = ordered;
        }

        int unacknowledged() {
            return sent - withdrawn - acknowledged.cardinality();
        }
    }

    private final Reordering reordering;
    private final boolean onceAtQos0;
    private final List<Flow> flows = new ArrayList<>();
    private final List<Receiver> receivers = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private long arrivals;
    private long acknowledgements;
    private long foreign;

    /** No message may be out of order or, except at QoS 1, arrive twice. */
    public DeliveryChecker() {
        this((qos, from, to) -> false, true);
    }

    /**
     * @param onceAtQos0 whether a message of QoS 0 must not arrive twice
     */
    public DeliveryChecker(Reordering reordering, boolean onceAtQos0) {
        this.reordering = reordering;
        this.onceAtQos0 = onceAtQos0;
    }

    /**
     * @param ordered whether its messages must arrive in order
     * @return the number of a new flow
     */
    public synchronized int addFlow(int publishQos, boolean ordered) {
        flows.add(new Flow(flows.size(), publishQos, ordered));
        return flows.size() - 1;
    }

    /** The messages of all flows of this publisher must arrive in the order of their times, at each QoS. */
    public synchronized void orderAcrossTopics(int flow, int publisher) {
        flows.get(flow).publisher = publisher;
    }

    /** @return the sequence number of the next message, which now counts as published */
    public synchronized int next(int flow, long nowNanos) {
        Flow one = flows.get(flow);
        if (one.sent == one.publishedNanos.length) {
            one.publishedNanos = Arrays.copyOf(one.publishedNanos, one.sent * 2);
        }
        one.publishedNanos[one.sent] = nowNanos;
        return one.sent++;
    }

    /** The message may have been published or not. */
    public synchronized void withdrawn(int flow) {
        flows.get(flow).withdrawn++;
    }

    /** The message must not be published. */
    public synchronized void forbidden(int flow, long sequence) {
        flows.get(flow).withdrawn++;
        flows.get(flow).forbidden.set((int) sequence);
    }

    public synchronized void acknowledged(int flow, long sequence) {
        flows.get(flow).acknowledged.set((int) sequence);
        acknowledgements++;
    }

    /** A message arrived that was not published in this run, or not for its receiver. */
    public synchronized void foreign() {
        foreign++;
    }

    /** @param clean whether this is one connection of a clean session, and not a persistent session */
    public synchronized Receiver addReceiver(String name, boolean clean) {
        Receiver receiver = new Receiver(name, clean);
        receivers.add(receiver);
        return receiver;
    }

    /** A persistent session, or one connection of a clean session. */
    public final class Receiver {
        private final String name;
        private final boolean clean;
        private final Map<Integer, Path> paths = new HashMap<>();

        /** When the latest message was published that has arrived. */
        private final Map<Origin, Long> latestNanos = new HashMap<>();

        private Receiver(String name, boolean clean) {
            this.name = name;
            this.clean = clean;
        }

        /** The client subscribes to a flow. Its messages may arrive from now on. */
        public void allow(int flow, int subscribeQos) {
            synchronized (DeliveryChecker.this) {
                paths.put(flow, new Path(this, flows.get(flow), subscribeQos));
            }
        }

        /**
         * The messages of an allowed flow must arrive.
         *
         * @param all whether also those that were published before now
         */
        public void expect(int flow, boolean all) {
            synchronized (DeliveryChecker.this) {
                Path path = Objects.requireNonNull(paths.get(flow));
                path.first = all ? 0 : path.flow.sent;
            }
        }

        /** All messages of the flow must arrive, from the first one. */
        public Receiver expectAll(int flow, int subscribeQos) {
            allow(flow, subscribeQos);
            expect(flow, true);
            return this;
        }

        /** @return whether this is an expected message that arrived for the first time */
        public boolean arrived(int flow, long sequence, int qos, boolean dup) {
            synchronized (DeliveryChecker.this) {
                arrivals++;
                Path path = paths.get(flow);
                if (path == null) {
                    foreign++;
                    return false;
                }
                return path.arrived(sequence, qos, dup);
            }
        }

        /** The session has ended in a crash, so the messages that were published since this time need not arrive. */
        public void excuse(long sinceNanos) {
            synchronized (DeliveryChecker.this) {
                paths.values().forEach(path -> path.excuse(sinceNanos));
            }
        }

        /** The first message from this one on that is not excused. */
        public long nextDue(int flow, long sequence) {
            synchronized (DeliveryChecker.this) {
                return Objects.requireNonNull(paths.get(flow)).excused.nextClearBit((int) sequence);
            }
        }

        /**
         * The connection of the clean session has ended. Only messages before the last one that arrived are due: a
         * later message proves that the connection still worked.
         */
        public void end() {
            synchronized (DeliveryChecker.this) {
                paths.values().forEach(Path::end);
            }
        }
    }

    /** A combination that has a row of its own in the report. */
    private record Kind(int publishQos, int subscribeQos, boolean clean) {
        int qos() {
            return Math.min(publishQos, subscribeQos);
        }

        @Override
        public String toString() {
            return publishQos + " to " + subscribeQos + (clean ? ", clean" : "");
        }
    }

    /** The messages of one publisher that have an order across topics. */
    private record Origin(int publisher, int publishQos, int deliveredQos) {}

    private boolean mustArriveOnce(Kind kind) {
        return kind.qos() == 2 || (kind.qos() == 0 && onceAtQos0);
    }

    /** One flow as one receiver sees it. */
    private final class Path {
        final Receiver receiver;
        final Flow flow;
        final Kind kind;
        final BitSet seen = new BitSet();
        final BitSet excused = new BitSet(0);
        final Map<String, Long> counts = new HashMap<>();

        /** The first message that must arrive. */
        int first = Integer.MAX_VALUE;

        int highest = -1;

        @Nullable
        BitSet dueAtEnd;

        Path(Receiver receiver, Flow flow, int subscribeQos) {
            this.receiver = receiver;
            this.flow = flow;
            this.kind = new Kind(flow.qos, subscribeQos, receiver.clean);
        }

        boolean arrived(long sequence, int deliveredQos, boolean dup) {
            if (deliveredQos != kind.qos()) {
                count("wrong_qos");
            }
            if (sequence < 0 || sequence >= flow.sent) {
                count("never_published");
                return false;
            }
            int number = (int) sequence;
            if (number < first) {
                return false;
            }
            if (seen.get(number)) {
                count("duplicated");
                if (dup) {
                    count("with_dup_flag");
                }
                if (mustArriveOnce(kind)) {
                    violated("duplicated", number);
                }
                return false;
            }
            seen.set(number);
            if (number > highest) {
                highest = number;
                checkOrderAcrossTopics(number);
            } else if (mayBeReordered(number, highest)) {
                count("reordered");
            } else {
                count("out_of_order");
                violated("out of order", number);
            }
            return true;
        }

        private void checkOrderAcrossTopics(int sequence) {
            if (flow.publisher < 0) {
                return;
            }
            long published = flow.publishedNanos[sequence];
            long latest = receiver.latestNanos.merge(
                    new Origin(flow.publisher, flow.qos, kind.qos()), published, (a, b) -> a - b > 0 ? a : b);
            if (latest == published) {
                return;
            }
            if (reordering.mayHappen(flow.qos, published, latest)) {
                count("reordered");
            } else {
                count("across_topics");
                violated("out of order across topics", sequence);
            }
        }

        private void count(String column) {
            counts.merge(column, 1L, Long::sum);
        }

        private void violated(String what, int sequence) {
            if (violations.size() < MOST_VIOLATIONS) {
                violations.add(violation(what, sequence));
            }
        }

        Violation violation(String what, int sequence) {
            return new Violation(what, receiver.name, flow.number, sequence, flow.publishedNanos[sequence]);
        }

        private boolean mayBeReordered(int sequence, int later) {
            long[] published = flow.publishedNanos;
            return !flow.ordered || reordering.mayHappen(flow.qos, published[sequence], published[later]);
        }

        void end() {
            BitSet due = new BitSet();
            for (int i = seen.nextClearBit(first); kind.qos() > 0 && i < highest; i = seen.nextClearBit(i + 1)) {
                due.set(i, !mayBeReordered(i, seen.nextSetBit(i)));
            }
            dueAtEnd = due;
        }

        void excuse(long sinceNanos) {
            for (int i = highest + 1; i < flow.sent; i++) {
                if (flow.publishedNanos[i] - sinceNanos >= 0) {
                    excused.set(i);
                }
            }
        }

        /** Acknowledged and not delivered. */
        BitSet missing() {
            BitSet missing = (BitSet) flow.acknowledged.clone();
            if (dueAtEnd != null) {
                missing.and(dueAtEnd);
            } else {
                missing.clear(0, first);
                missing.andNot(seen);
                missing.andNot(excused);
            }
            return missing;
        }
    }

    /** Changes with each acknowledgement and each arrival. */
    public synchronized long progress() {
        return acknowledgements + arrivals;
    }

    /** Second arrivals at any QoS. Also at QoS 1, a server without faults has no reason for one. */
    synchronized long repeats() {
        return total("duplicated");
    }

    synchronized long outOfOrder() {
        return total("out_of_order");
    }

    /** Messages that arrived after a later one, as {@link Reordering} allowed. */
    synchronized long reordered() {
        return total("reordered");
    }

    private long total(String column) {
        return paths().mapToLong(path -> path.counts.getOrDefault(column, 0L)).sum();
    }

    /** Tells what went wrong, and where, for each flow that a receiver has not got exactly once, at any QoS. */
    synchronized void inexactPaths(BiConsumer<String, String> found) {
        paths().forEach(path -> {
            BitSet missing = path.missing();
            if (!missing.isEmpty()) {
                found.accept(
                        "subscriptions with lost messages (QoS " + path.kind + ")",
                        path.receiver.name + " from message " + missing.nextSetBit(0));
            }
            if (path.counts.containsKey("duplicated")) {
                found.accept("subscriptions with repeated messages (QoS " + path.kind + ")", path.receiver.name);
            }
        });
    }

    public synchronized long unacknowledged() {
        return flows.stream().mapToLong(Flow::unacknowledged).sum();
    }

    /** Acknowledged and not delivered, at this QoS or a higher one, counted for each receiver. */
    public synchronized long undelivered(int leastQos) {
        return paths().filter(path -> path.kind.qos() >= leastQos)
                .mapToLong(path -> path.missing().cardinality())
                .sum();
    }

    /** Each message that broke a promise. Only when no more messages are on their way. */
    public synchronized List<Violation> violations() {
        List<Violation> all = new ArrayList<>(violations);
        paths().filter(path -> path.kind.qos() > 0)
                .forEach(path -> path.missing().stream()
                        .mapToObj(sequence -> path.violation("missing", sequence))
                        .forEach(all::add));
        return all;
    }

    private Stream<Path> paths() {
        return receivers.stream().flatMap(receiver -> receiver.paths.values().stream());
    }

    private Map<Kind, Map<String, Long>> totals() {
        Map<Kind, Map<String, Long>> totals = new LinkedHashMap<>();
        Map<Kind, Set<Flow>> counted = new HashMap<>();
        paths().forEach(path -> {
            Map<String, Long> total = totals.computeIfAbsent(path.kind, kind -> new LinkedHashMap<>());
            for (String column : COLUMNS.split(" ", -1)) {
                total.merge(column, path.counts.getOrDefault(column, 0L), Long::sum);
            }
            long delivered = path.seen.cardinality();
            long missing = path.missing().cardinality();
            total.merge("due", delivered + missing, Long::sum);
            total.merge("delivered", delivered, Long::sum);
            total.merge("missing", missing, Long::sum);
            BitSet forbidden = (BitSet) path.flow.forbidden.clone();
            forbidden.and(path.seen);
            total.merge("forbidden", (long) forbidden.cardinality(), Long::sum);
            if (counted.computeIfAbsent(path.kind, kind -> new HashSet<>()).add(path.flow)) {
                total.merge("published", (long) path.flow.sent - path.flow.withdrawn, Long::sum);
                total.merge("acknowledged", (long) path.flow.acknowledged.cardinality(), Long::sum);
            }
        });
        return totals;
    }

    /** Adds a row for each combination of QoS, and all faults. Only when no more messages are on their way. */
    public synchronized void describe(Report report) {
        totals().forEach((kind, total) -> {
            Map<String, Object> row = Report.map("qos", kind.toString());
            row.putAll(total);
            report.row("qos", row);
        });
        faults().forEach(report::fault);
    }

    /** What broke a promise, one line each. Only when no more messages are on their way. */
    public synchronized List<String> faults() {
        List<String> faults = new ArrayList<>();
        totals().forEach((kind, total) -> {
            Map<String, String> promises = new LinkedHashMap<>();
            if (kind.qos() > 0) {
                promises.put("missing", "acknowledged messages missing");
            }
            if (mustArriveOnce(kind)) {
                promises.put("duplicated", "messages delivered twice");
            }
            promises.put("out_of_order", "messages delivered after a later one of their topic");
            promises.put("across_topics", "messages delivered after a later one of their publisher to another topic");
            promises.put("wrong_qos", "messages delivered at a wrong QoS");
            promises.put("forbidden", "wills of clients that sent DISCONNECT or are connected");
            promises.put("never_published", "messages delivered that were never published");
            promises.forEach(
                    (column, broken) -> add(faults, total.getOrDefault(column, 0L), broken + " (QoS " + kind + ")"));
        });
        add(faults, foreign, "messages delivered to a client that did not subscribe to them");
        add(faults, unacknowledged(), "messages never acknowledged");
        return faults;
    }

    private static void add(List<String> faults, long count, String what) {
        if (count > 0) {
            faults.add(count + " " + what);
        }
    }
}
