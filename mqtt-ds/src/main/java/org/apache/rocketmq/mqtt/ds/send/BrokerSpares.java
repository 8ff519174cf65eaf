// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** The {@link Spare}s of one broker, in about the order of its log. Thread-safe. */
final class BrokerSpares {
    final Broker broker;
    private final ArrayDeque<Spare> spares = new ArrayDeque<>();
    private volatile long bytes;

    BrokerSpares(Broker broker) {
        this.broker = broker;
    }

    synchronized void add(Spare spare) {
        spares.addLast(spare);
        bytes += spare.weight();
    }

    /** Those that are being restored do not count. */
    long bytes() {
        return bytes;
    }

    synchronized int count() {
        return spares.size();
    }

    /** Frees the spares of the messages that are safe. */
    synchronized void freeBefore(long position) {
        long freed = 0;
        // The positions of lost messages are before those of the new log, so they would look safe.
        while (!spares.isEmpty() && spares.getFirst().place() < position && !isLost(spares.getFirst())) {
            freed += spares.removeFirst().weight();
        }
        bytes -= freed;
    }

    /** Removes and returns the spares of the messages that the present log generation lacks. */
    synchronized List<Spare> takeLost() {
        List<Spare> lost = new ArrayList<>();
        spares.removeIf(each -> isLost(each) && lost.add(each));
        bytes -= lost.stream().mapToLong(Spare::weight).sum();
        return lost;
    }

    /** An operator has removed the broker for good, with all its messages. */
    synchronized void clear() {
        spares.clear();
        bytes = 0;
    }

    private boolean isLost(Spare spare) {
        return broker.isOfEarlierGeneration(spare.place());
    }
}
