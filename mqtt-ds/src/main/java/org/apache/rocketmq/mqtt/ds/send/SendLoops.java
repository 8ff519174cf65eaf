// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;

/** Chooses the owner of new state: the thread whose connection the sends take, so that no other has to wake up. */
final class SendLoops {
    /** Owns what belongs to no client's loop. */
    final SendLoop main;

    private final EventLoops clients;
    private final Map<EventExecutor, SendLoop> ofClients = new ConcurrentHashMap<>();

    /** @param main the thread of the main connections to brokers */
    SendLoops(EventLoops clients, EventExecutor main) {
        this.clients = clients;
        this.main = new SendLoop(main);
    }

    /** The calling thread if it is a loop of clients; otherwise the main one. */
    SendLoop ofCaller() {
        EventExecutor current = clients.current();
        if (current == null) {
            return main;
        }
        SendLoop known = ofClients.get(current); // takes no lock
        return known == null ? ofClients.computeIfAbsent(current, SendLoop::new) : known;
    }
}
