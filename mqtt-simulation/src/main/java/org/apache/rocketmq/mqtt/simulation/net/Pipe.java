// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.rocketmq.mqtt.simulation.kernel.Alarm;

/** Carries the packets of one direction of a connection in order, and retransmits them while the link is blocked. */
final class Pipe {
    private static final long FIRST_RETRY_NANOS = 200_000_000;

    private record Packet(long due, Runnable arrival) {}

    final Link link;
    private final Queue<Packet> packets = new ArrayDeque<>();
    private final Alarm alarm;
    private long retryNanos;
    private int abandoned;

    Pipe(Link link) {
        this.link = link;
        this.alarm = link.world.newAlarm(this::deliver);
    }

    void send(Runnable arrival) {
        packets.add(new Packet(link.nextArrival(), arrival));
        awaitFirst();
    }

    /** The sender forgets its packets. Those on the wire still arrive, but none is retransmitted. */
    void abandon() {
        abandoned = packets.size();
        if (retryNanos > 0) {
            dropAbandoned();
        }
    }

    private void deliver() {
        if (link.isBlocked()) {
            dropAbandoned();
            retryNanos = packets.isEmpty()
                    ? 0
                    : Math.min(Math.max(FIRST_RETRY_NANOS, 2 * retryNanos), SimNetwork.MAX_RETRANSMISSION.toNanos());
        } else {
            retryNanos = 0;
            while (!packets.isEmpty() && packets.element().due <= link.world.nanos()) {
                abandoned = Math.max(0, abandoned - 1);
                packets.remove().arrival.run();
            }
        }
        awaitFirst();
    }

    private void awaitFirst() {
        if (!alarm.isSet() && !packets.isEmpty()) {
            alarm.set(Math.max(packets.element().due, link.world.nanos() + retryNanos));
        }
    }

    private void dropAbandoned() {
        for (; abandoned > 0; abandoned--) {
            packets.remove();
        }
    }
}
