// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Checks that replays have each acknowledged message once, and in the order of its flow. Safe for any thread; it keeps
 * each message's stamp, and a bit for each delivery.
 */
final class ReplayChecker extends FeatureChecker {
    static final String GAP = "acknowledged messages missing";
    static final String REPEAT = "messages delivered twice";
    static final String REORDER = "messages delivered after a later one of their topic";
    static final String UNKNOWN = "messages delivered that were never published";

    enum Kind {
        /** A persistent session. It may get a message of QoS 1 again, which a {@link RedeliveryChecker} judges. */
        SESSION,
        /** Continues from the position of its last message. */
        POSITION,
        /** The same, but it only needs what was acknowledged before it began. */
        LATE;

        String count() {
            return "delivered_" + name().toLowerCase(Locale.ROOT);
        }
    }

    private static final class Flow {
        final int qos;
        final List<Stamp> published = new ArrayList<>();
        final BitSet acknowledged = new BitSet();

        Flow(int qos) {
            this.qos = qos;
        }
    }

    private record Repeat(String reader, Stamp message) {}

    private final List<Flow> flows;
    private final DeliveryChecker.Reordering reordering;
    private final Predicate<Stamp> mayBeStoredTwice;
    private final List<Reader> readers = new ArrayList<>();
    private final List<Repeat> repeats = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    private long unanswered;

    /**
     * @param levels the QoS with which each flow is published
     * @param mayBeStoredTwice of a message of QoS 1; asked at the end
     */
    ReplayChecker(List<Integer> levels, DeliveryChecker.Reordering reordering, Predicate<Stamp> mayBeStoredTwice) {
        this.flows = levels.stream().map(Flow::new).toList();
        this.reordering = reordering;
        this.mayBeStoredTwice = mayBeStoredTwice;
    }

    /** In the order of each flow. */
    synchronized void published(Stamp message) {
        flows.get(message.flow()).published.add(message);
        unanswered++;
    }

    synchronized void acknowledged(Stamp message) {
        flows.get(message.flow()).acknowledged.set((int) message.sequence());
        unanswered--;
        count("acknowledged");
    }

    /** A message may be stored or not. */
    synchronized void refused() {
        unanswered--;
        count("refused");
    }

    /** A client begins a replay of all flows from their beginning. */
    synchronized Reader addReader(String name, Kind kind) {
        Reader reader = new Reader(name, kind);
        readers.add(reader);
        count("readers");
        return reader;
    }

    /** One client, on all its connections. */
    final class Reader {
        private final String name;
        private final Kind kind;
        private final List<BitSet> seen =
                flows.stream().map(flow -> new BitSet()).toList();
        private final List<BitSet> due;

        private Reader(String name, Kind kind) {
            this.name = name;
            this.kind = kind;
            this.due = flows.stream()
                    .map(flow -> kind == Kind.LATE ? (BitSet) flow.acknowledged.clone() : flow.acknowledged)
                    .toList();
        }

        void arrived(Stamp message) {
            synchronized (ReplayChecker.this) {
                if (!isPublished(message)) {
                    findings.add(finding(UNKNOWN, name, message));
                } else if (!seen.get(message.flow()).get((int) message.sequence())) {
                    arrivedFirst(message);
                } else if (kind == Kind.SESSION && flows.get(message.flow()).qos == 1) {
                    count("again_in_session");
                } else {
                    repeats.add(new Repeat(name, message));
                    count("repeated");
                }
            }
        }

        /** The nearest of the later messages decides: a fault between the two is the least likely. */
        private void arrivedFirst(Stamp message) {
            Flow flow = flows.get(message.flow());
            int later = seen.get(message.flow()).nextSetBit((int) message.sequence());
            seen.get(message.flow()).set((int) message.sequence());
            count(kind.count());
            if (later < 0) {
                return;
            }
            if (reordering.mayHappen(
                    flow.qos, message.dueNanos(), flow.published.get(later).dueNanos())) {
                count("reordered_by_a_fault");
            } else {
                findings.add(finding(REORDER, name, message));
            }
        }

        boolean hasAll() {
            synchronized (ReplayChecker.this) {
                return missing().findAny().isEmpty();
            }
        }

        private Stream<Stamp> missing() {
            return IntStream.range(0, flows.size()).boxed().flatMap(flow -> {
                BitSet missing = (BitSet) due.get(flow).clone();
                missing.andNot(seen.get(flow));
                return missing.stream().mapToObj(flows.get(flow).published::get);
            });
        }
    }

    private boolean isPublished(Stamp message) {
        List<Stamp> ofFlow =
                message.flow() >= 0 && message.flow() < flows.size() ? flows.get(message.flow()).published : List.of();
        return message.sequence() >= 0
                && message.sequence() < ofFlow.size()
                && ofFlow.get((int) message.sequence()).equals(message);
    }

    private static Finding finding(String what, String reader, Stamp message) {
        return new Finding(
                what, reader + ", flow " + message.flow() + ", sequence " + message.sequence(), message.dueNanos());
    }

    @Override
    public synchronized boolean isComplete() {
        return unanswered == 0 && readers.stream().allMatch(Reader::hasAll);
    }

    @Override
    public synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>(findings);
        repeats.stream()
                .filter(one -> flows.get(one.message.flow()).qos == 2 || !mayBeStoredTwice.test(one.message))
                .forEach(one -> all.add(finding(REPEAT, one.reader, one.message)));
        readers.forEach(reader -> reader.missing().forEach(message -> all.add(finding(GAP, reader.name, message))));
        return all;
    }

    @Override
    public List<String> needed() {
        return Stream.of(Kind.values()).map(Kind::count).toList();
    }
}
