// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.ArrayDeque;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Ack;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;

/**
 * The acknowledgements of one QoS. Sends them in the order of the PUBLISH packets, even if the store completes in
 * another order [MQTT-4.6.0-2] [MQTT-4.6.0-3]. Event loop only; ends with the session.
 */
final class AckQueue {

    private final SessionHandler session;
    private final PacketType type;
    private final ArrayDeque<PendingAck> pending = new ArrayDeque<>(0);

    /** @param type PUBACK or PUBREC */
    AckQueue(SessionHandler session, PacketType type) {
        this.session = session;
        this.type = type;
    }

    /** The acknowledgement of one PUBLISH. */
    final class PendingAck {
        private final int packetId;
        private boolean answered;
        private int reasonCode;

        private PendingAck(int packetId) {
            this.packetId = packetId;
        }

        /** The message is stored: sends this acknowledgement as soon as the earlier ones are sent. */
        void stored() {
            answer(ReasonCode.SUCCESS);
        }

        /** The message is refused. Only for clients of MQTT 5.0: others would take it for stored. */
        void refused(int why) {
            answer(why);
        }

        private void answer(int code) {
            answered = true;
            reasonCode = code;
            while (!pending.isEmpty() && pending.element().answered) {
                PendingAck first = pending.remove();
                session.send(new Ack(type, first.packetId, first.reasonCode));
            }
        }
    }

    PendingAck add(int packetId) {
        PendingAck ack = new PendingAck(packetId);
        pending.add(ack);
        return ack;
    }

    boolean contains(int packetId) {
        for (PendingAck ack : pending) {
            if (ack.packetId == packetId) {
                return true;
            }
        }
        return false;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }
}
