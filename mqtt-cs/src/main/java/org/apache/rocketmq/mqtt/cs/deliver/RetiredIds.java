// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;

/**
 * The packet ids of a stored session that get neither a PUBREL nor a new message. The client may hold such an id, and
 * would drop the new message as a repeat [MQTT-4.3.3-2]. Keeps the latest {@value #MOST}, so that the session does not grow
 * without end. Event loop only; ends with the session.
 */
final class RetiredIds {

    static final int MOST = 256;

    private static final int ID_BITS = 16;

    /** In the field, the key is the slot, and the value has the running number and the packet id. */
    private final Map<String, Integer> bySlot = new HashMap<>();

    private final Set<Integer> ids = new HashSet<>();
    private long nextNumber;

    RetiredIds(SessionState state) {
        SessionField.RETIRED_IDS.valuesIn(state).forEach((slot, value) -> {
            bySlot.put(slot, (int) (value & 0xFFFF));
            nextNumber = Math.max(nextNumber, (value >>> ID_BITS) + 1);
        });
        ids.addAll(bySlot.values());
    }

    /** Returns the change that stores the id. */
    SessionChange add(int packetId) {
        String slot = Long.toString(nextNumber % MOST);
        ids.remove(bySlot.put(slot, packetId));
        ids.add(packetId);
        return SessionField.RETIRED_IDS.put(slot, nextNumber++ << ID_BITS | packetId);
    }

    boolean contains(int packetId) {
        return ids.contains(packetId);
    }

    int size() {
        return bySlot.size();
    }
}
