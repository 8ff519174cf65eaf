// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;

/** Chooses the owner of new state: the thread whose connection the sends take, so that no other has to wake up. */
final class SendLoops {
    /** Owns what belongs to no client's loop. */
    final OwnerLoop main;

    private final EventLoops clients;
    private final Map<EventExecutor, OwnerLoop> ofClients = new ConcurrentHashMap<>();

    /** @param main the thread of the main connections to brokers */
    SendLoops(EventLoops clients, EventExecutor main) {
        this.clients = clients;
        this.main = new OwnerLoop(main);
    }

    /** The calling thread if it is a loop of clients; otherwise the main one. */
    OwnerLoop ofCaller() {
        EventExecutor current = clients.current();
        if (current == null) {
            return main;
        }
        OwnerLoop known = ofClients.get(current); // takes no lock
        return known == null ? ofClients.computeIfAbsent(current, OwnerLoop::new) : known;
    }
}
