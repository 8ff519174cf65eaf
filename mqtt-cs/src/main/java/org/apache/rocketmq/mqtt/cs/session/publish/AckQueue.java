// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Ack;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of one QoS. Sends them in the order of the PUBLISH packets, even if the store completes in
 * another order [MQTT-4.6.0-2] [MQTT-4.6.0-3].
 * See {@code PublishFlowTest#acknowledgesEachQosInPublishOrder_MQTT_4_6_0_2_MQTT_4_6_0_3}.
 *
 * <p>Event loop only; ends with the session.
 */
final class AckQueue {

    private final ClientConnection connection;
    private final PacketType type;

    // A linked list, because it needs no memory while the client is idle.
    private @Nullable PendingAck first;
    private @Nullable PendingAck last;

    /** @param type PUBACK or PUBREC */
    AckQueue(ClientConnection connection, PacketType type) {
        this.connection = connection;
        this.type = type;
    }

    /** The acknowledgement of one PUBLISH. */
    final class PendingAck {
        private final int packetId;
        private boolean answered;
        private boolean isSent;
        private int reasonCode;
        private String reason = "";
        private @Nullable PendingAck next;

        private PendingAck(int packetId) {
            this.packetId = packetId;
        }

        /** The message is stored: sends this acknowledgement as soon as the earlier ones are sent. */
        void stored() {
            answer(ReasonCode.SUCCESS);
        }

        /** The message is refused. Only for clients of MQTT 5.0: others would take it for stored. */
        void refused(int why, String text) {
            reason = connection.client().requested().reasonFor(text, 0);
            answer(why);
        }

        boolean isSent() {
            return isSent;
        }

        private void answer(int code) {
            answered = true;
            reasonCode = code;
            sendAnswered();
        }
    }

    PendingAck add(int packetId) {
        PendingAck ack = new PendingAck(packetId);
        if (last == null) {
            first = ack;
        } else {
            last.next = ack;
        }
        last = ack;
        return ack;
    }

    private void sendAnswered() {
        while (first != null && first.answered) {
            PendingAck ack = first;
            first = ack.next;
            if (first == null) {
                last = null;
            }
            ack.isSent = true;
            connection.send(new Ack(type, ack.packetId, ack.reasonCode, ack.reason));
        }
    }

    boolean contains(int packetId) {
        for (PendingAck ack = first; ack != null; ack = ack.next) {
            if (ack.packetId == packetId) {
                return true;
            }
        }
        return false;
    }

    boolean isEmpty() {
        return first == null;
    }
}
