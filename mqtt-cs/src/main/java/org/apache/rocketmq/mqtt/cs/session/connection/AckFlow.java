// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.util.Locale;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.Ack;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;

/**
 * Handles the client's acknowledgements of messages. One with an unused packet id is late and harmless. One that does
 * not match the message in flight is a protocol violation [MQTT-4.8.0-1]. Event loop only.
 */
public record AckFlow(ClientConnection connection, SessionDelivery delivery, Counter acks, Tracer tracer) {
    public void onPubAck(int packetId, int reasonCode) {
        if (validate(PacketType.PUBACK, packetId)) {
            if (ReasonCode.isError(reasonCode)) {
                refused(packetId, reasonCode);
            } else {
                acknowledged(packetId);
            }
            delivery.pubAck(packetId);
        }
    }

    /**
     * Sends PUBREL when the PUBREC is recorded [MQTT-4.3.3-1]. An error instead ends the exchange: the message counts as
     * delivered [MQTT5-4.4.0-2].
     */
    public void onPubRec(int packetId, int reasonCode) {
        if (!validate(PacketType.PUBREC, packetId)) {
            return;
        }
        if (ReasonCode.isError(reasonCode)) {
            refused(packetId, reasonCode);
            delivery.pubComp(packetId);
            return;
        }
        boolean isKnown = delivery.inFlight(packetId) != null;
        int answer = isKnown ? ReasonCode.SUCCESS : ReasonCode.PACKET_ID_NOT_FOUND;
        delivery.pubRec(packetId, () -> connection.send(new Ack(PacketType.PUBREL, packetId, answer)));
    }

    public void onPubComp(int packetId) {
        if (validate(PacketType.PUBCOMP, packetId)) {
            acknowledged(packetId);
            delivery.pubComp(packetId);
        }
    }

    private void acknowledged(int packetId) {
        acks.increment();
        if (tracer.isActive()) {
            tracer.add(TraceStep.ofAcknowledgement(connection.client().id(), packetId));
        }
    }

    private void refused(int packetId, int reasonCode) {
        acks.increment();
        delivery.reportRefusal(packetId, reasonCode);
        if (tracer.isActive()) {
            String detail = String.format(Locale.ROOT, "refused: 0x%02X", reasonCode);
            tracer.add(new TraceStep(
                    TraceStep.Kind.ACKNOWLEDGED, connection.client().id(), null, null, packetId, null, detail));
        }
    }

    private boolean validate(PacketType received, int packetId) {
        Delivery message = delivery.inFlight(packetId);
        if (message == null) {
            return true;
        }
        PacketType expected = message.qos() == Qos.AT_LEAST_ONCE
                ? PacketType.PUBACK
                : message.released() ? PacketType.PUBCOMP : PacketType.PUBREC;
        boolean isRepeated = received == PacketType.PUBREC && expected == PacketType.PUBCOMP;
        if (received == expected || isRepeated) {
            return true;
        }
        connection.reject(new Fault(
                Fault.Kind.WRONG_ACK, received + " for packet id " + packetId + " (expected: " + expected + ")"));
        return false;
    }
}
