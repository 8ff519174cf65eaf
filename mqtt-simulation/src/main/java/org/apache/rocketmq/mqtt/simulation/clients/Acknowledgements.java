// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.LinkedHashMap;
import java.util.Map;

/** The acknowledgements that a client holds back on its connection. */
final class Acknowledgements {
    private final Map<Long, Runnable> held = new LinkedHashMap<>();
    private boolean holding;
    private boolean onlyOne;

    void hold(boolean skipOne) {
        holding = true;
        onlyOne = skipOne;
    }
    /** A repeat gets no second acknowledgement, because the server may have given its ID to another message by then. */
    void send(long id, int qos, Runnable acknowledgement) {
        if (holding && (!onlyOne || held.containsKey(id) || (held.isEmpty() && qos == 1))) {
            held.put(id, acknowledgement);
        } else {
            acknowledgement.run();
        }
    }

    void release() {
        held.values().forEach(Runnable::run);
        clear();
    }

    void clear() {
        held.clear();
        holding = false;
    }
}
