// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Lets each publisher send while fewer than a fixed number of its messages are in flight. A message is in flight until all
 * subscribers have it, or until it is acknowledged if there are none. The topics are shared out to the publishers by turns, as
 * their flows are numbered. Told by threads of the clients.
 */
final class DeliveryWindow implements ClientObserver {
    private final LoadClients clients;

    /** The event that ends a message if it has happened so many times. */
    private final String event;

    private final int times;

    /** Most awaited events of a publisher before it sends another message. */
    private final int most;

    private final AtomicIntegerArray awaited;
    private final int topicsEach;

    DeliveryWindow(LoadClients clients, int publishers, int subscribersOfEach, int inFlight) {
        this(clients, publishers, subscribersOfEach, inFlight, 1);
    }

    DeliveryWindow(LoadClients clients, int publishers, int subscribersOfEach, int inFlight, int topicsEach) {
        this.topicsEach = topicsEach;
        this.clients = clients;
        this.event = subscribersOfEach == 0 ? "acknowledged" : "delivered";
        this.times = Math.max(1, subscribersOfEach);
        this.most = (inFlight - 1) * times;
        this.awaited = new AtomicIntegerArray(publishers);
        clients.observe(this);
    }

    static DeliveryWindow of(Options options, LoadClients clients, int topicsEach) {
        return new DeliveryWindow(
                clients, options.number("pairs"), options.number("subs"), options.number("inflight"), topicsEach);
    }

    @Override
    public void message(String client, String happened, Stamp stamp) {
        int publisher = stamp.flow() % awaited.length();
        if (happened.equals(event) && awaited.decrementAndGet(publisher) == most) {
            clients.resume(publisher);
        }
    }

    private boolean mayPublish(int publisher) {
        return awaited.getAndUpdate(publisher, now -> now > most ? now : now + times) <= most;
    }

    /** Starts the publishers, which stop at this moment of {@link System#nanoTime()}. */
    void publishUntil(long end) {
        clients.publish(publisher -> {
            AtomicInteger turn = new AtomicInteger();
            return () -> {
                long now = System.nanoTime();
                if (now - end >= 0 || !mayPublish(publisher)) {
                    return null;
                }
                int topic = turn.getAndUpdate(last -> (last + 1) % topicsEach);
                return clients.next(topic * awaited.length() + publisher, now);
            };
        });
    }
}
