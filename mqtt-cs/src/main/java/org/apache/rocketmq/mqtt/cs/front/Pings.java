// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.apache.rocketmq.mqtt.cs.codec.PacketBoundaries;

/**
 * Counts the PINGREQ and PINGRESP of one client, so that the front can answer in place of a late gateway. The gateway
 * still gets each PINGREQ, and its answer is then dropped. Event loop only.
 */
final class Pings {
    private static final int CONNACK = 0x20;
    private static final int PINGREQ = 0xC0;
    private static final int PINGRESP = 0xD0;

    private final PacketBoundaries fromClient = new PacketBoundaries();
    private final PacketBoundaries toClient = new PacketBoundaries();

    private boolean hasConnAck;
    private int unanswered;
    /** When the client has begun to wait for the unanswered ones. */
    private long waitsSince;
    /** Answers that the client has from the front, and a gateway still has to send. */
    private int answeredEarly;

    private boolean dropsPacket;

    /** Does not change the buffer. */
    void readFromClient(ByteBuf bytes, long now) {
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); at += fromClient.pass(bytes, at)) {
            if (fromClient.isBetweenPackets() && bytes.getUnsignedByte(at) == PINGREQ && unanswered++ == 0) {
                waitsSince = now;
            }
        }
    }

    /** Copies the bytes of a gateway, without the answers that the client already has. */
    void copyToClient(ByteBuf bytes, ByteBuf target) {
        while (bytes.isReadable()) {
            if (toClient.isBetweenPackets()) {
                beginPacket(bytes.getUnsignedByte(bytes.readerIndex()));
            }
            int length = toClient.pass(bytes, bytes.readerIndex());
            if (dropsPacket) {
                bytes.skipBytes(length);
            } else {
                target.writeBytes(bytes, length);
            }
        }
    }

    private void beginPacket(int firstByte) {
        hasConnAck |= firstByte == CONNACK;
        dropsPacket = firstByte == PINGRESP && answeredEarly > 0;
        if (dropsPacket) {
            answeredEarly--;
        } else if (firstByte == PINGRESP && unanswered > 0) {
            unanswered--;
        }
    }

    boolean areUnanswered() {
        return unanswered > 0;
    }

    /** Whether the client has waited since a time, and can take an answer now [MQTT-3.2.0-1]. */
    boolean areDueSince(long nanos) {
        return areUnanswered() && nanos - waitsSince >= 0 && hasConnAck && toClient.isBetweenPackets();
    }

    /** Returns a PINGRESP for each unanswered PINGREQ [MQTT-3.12.4-1]. */
    ByteBuf answer() {
        int[] answers = new int[unanswered];
        Arrays.fill(answers, PINGRESP << Byte.SIZE);
        answeredEarly += unanswered;
        unanswered = 0;
        return Unpooled.copyShort(answers);
    }
}
