// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import java.net.BindException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The ports of one machine. */
final class Ports {
    private static final int FIRST_EPHEMERAL = 32768;

    private final Map<Integer, SimServerSocket> listeners = new HashMap<>();
    private int used;

    int nextEphemeral() {
        return FIRST_EPHEMERAL + used++ % FIRST_EPHEMERAL;
    }

    int bind(int wanted, SimServerSocket listener) throws BindException {
        int port = wanted == 0 ? nextEphemeral() : wanted;
        if (isListening(port)) {
            throw new BindException("Address already in use");
        }
        listeners.put(port, listener);
        return port;
    }

    boolean isListening(int port) {
        return listener(port) != null;
    }

    void accept(TcpEnd end) {
        SimServerSocket listener = listener(end.address.getPort());
        if (listener == null) {
            end.close(true);
        } else {
            listener.offer(end);
        }
    }

    private @Nullable SimServerSocket listener(int port) {
        SimServerSocket listener = listeners.get(port);
        return listener != null
                        && listener.isOpen()
                        && listener.sockets.process().isAlive()
                ? listener
                : null;
    }
}
