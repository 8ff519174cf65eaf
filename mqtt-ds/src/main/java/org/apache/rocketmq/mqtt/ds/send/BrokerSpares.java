// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.SafeEnd;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;

/** The {@link Spare}s of one broker, in about the order of its log. Thread-safe. */
final class BrokerSpares {
    final Broker broker;
    private final SafeEnd safeEnd;
    private final ArrayDeque<Spare> placed = new ArrayDeque<>();
    /** Those whose position the broker has not told. The next answer shows where they lie at the latest. */
    private final List<Spare> unplaced = new ArrayList<>();
    /** No spare here was lost when this log generation began. */
    private long generation;

    private long unplacedEver;
    private volatile long bytes;

    BrokerSpares(Broker broker, SafeEnd safeEnd) {
        this.broker = broker;
        this.safeEnd = safeEnd;
        this.generation = broker.logGeneration();
    }

    synchronized void add(Spare spare) {
        if (spare.place() == ArrivalListener.UNKNOWN) {
            unplaced.add(spare);
            unplacedEver++;
        } else {
            placed.addLast(spare);
        }
        bytes += spare.weight();
    }

    /** Those that are being restored do not count. */
    long bytes() {
        return bytes;
    }

    synchronized int count() {
        return placed.size() + unplaced.size();
    }

    /** Asks the broker, and frees the spares of the messages that are safe. */
    CompletionStage<Void> freeSafe() {
        long asked;
        long unplacedBefore;
        synchronized (this) {
            asked = generation;
            unplacedBefore = unplacedEver;
        }
        return safeEnd.ask().thenAccept(answer -> free(answer, asked, unplacedBefore));
    }

    private synchronized void free(SafeEnd.Answer answer, long asked, long unplacedBefore) {
        // The positions of lost messages are before those of the new log, so they would look safe.
        if (broker.logGeneration() != asked) {
            return;
        }
        List<Spare> earlier = unplaced.subList(0, (int) Math.max(0, unplaced.size() - (unplacedEver - unplacedBefore)));
        earlier.forEach(each -> placed.addLast(each.before(answer.end())));
        earlier.clear();
        long freed = 0;
        while (!placed.isEmpty() && placed.getFirst().place() < answer.safe() && !isLost(placed.getFirst())) {
            freed += placed.removeFirst().weight();
        }
        bytes -= freed;
    }

    /** Removes and returns the spares of the messages that the present log generation lacks. */
    synchronized List<Spare> takeLost() {
        long now = broker.logGeneration();
        List<Spare> lost = new ArrayList<>();
        placed.removeIf(each -> isLost(each) && lost.add(each));

        if (now != generation) {
            lost.addAll(unplaced);
            unplaced.clear();
        }
        generation = now;
        bytes -= lost.stream().mapToLong(Spare::weight).sum();
        return lost;
    }

    /** An operator has removed the broker for good, with all its messages. */
    synchronized void clear() {
        placed.clear();
        unplaced.clear();
        bytes = 0;
    }

    private boolean isLost(Spare spare) {
        return broker.isOfEarlierGeneration(spare.place());
    }
}
