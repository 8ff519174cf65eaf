// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * An encoded PUBLISH for clients of MQTT 3.x (MQTT 3.1.1 section 3.3). It is encoded once for all subscribers with the
 * same QoS, because their packets differ only in the packet identifier. The first delivery to an existing subscription
 * has neither DUP nor RETAIN set [MQTT-3.3.1-3] [MQTT-3.3.1-9].
 *
 * <p>Owns one buffer until {@link #release}. Event loop only.
 */
public final class PublishFrame implements SharedBytes {

    /** Up to this size in bytes, copying the frame costs less than sharing its parts. */
    static final int MAX_COPIED = 1_024;

    private static final int DUP = 8;
    private static final int RETAIN = 1;

    private final ByteBuf frame;
    private final int idIndex;

    private PublishFrame(ByteBuf frame, int idIndex) {
        this.frame = frame;
        this.idIndex = idIndex;
    }

    /** For the first delivery to an existing subscription. */
    public static PublishFrame of(Message message, Qos qos, ByteBufAllocator allocator) {
        return of(message, qos, false, false, allocator);
    }

    /**
     * @param dup whether the client may have received the message before [MQTT-3.3.1-1]
     * @param retain whether it is a retained message for a new subscription [MQTT-3.3.1-8]
     */
    public static PublishFrame of(Message message, Qos qos, boolean dup, boolean retain, ByteBufAllocator allocator) {
        PublishFrame head =
                head(message, qos, dup, retain, allocator, message.payload().size());
        head.frame.writeBytes(message.payload().bytes());
        return head;
    }

    /** The packet up to its payload, with room for so many further bytes. */
    public static PublishFrame head(
            Message message, Qos qos, boolean dup, boolean retain, ByteBufAllocator allocator, int room) {
        String topic = topicOf(message);
        int topicLength = ByteBufUtil.utf8Bytes(topic);
        int idLength = qos == Qos.AT_MOST_ONCE ? 0 : 2;
        int length = 2 + topicLength + idLength + message.payload().size();
        ByteBuf out = allocator.directBuffer(1
                + FixedHeader.sizeOfLength(length)
                + length
                - message.payload().size()
                + room);
        out.writeByte(firstByte(qos, dup, retain));
        FixedHeader.writeLength(out, length);
        out.writeShort(topicLength);
        ByteBufUtil.writeUtf8(out, topic);
        int idIndex = out.writerIndex();
        out.writeZero(idLength);

        return new PublishFrame(out, idIndex);
    }

    /** Clients know only the local names of their tenant. */
    static String topicOf(Message message) {
        return Tenant.local(message.topic().value());
    }

    static int firstByte(Qos qos, boolean dup, boolean retain) {
        return PacketType.PUBLISH.firstByte((dup ? DUP : 0) | qos.level() << 1 | (retain ? RETAIN : 0));
    }

    @Override
    public int size() {
        return frame.writerIndex();
    }

    /** Returns the frame for one more subscriber at QoS 0. */
    public ByteBuf share() {
        return frame.retainedDuplicate();
    }

    /** Returns the frame for one more subscriber at QoS 1 or 2. */
    public ByteBuf share(int packetId, ByteBufAllocator allocator) {
        if (size() <= MAX_COPIED) {
            ByteBuf copy = allocator.directBuffer(size()).writeBytes(frame, 0, size());
            return copy.setShort(idIndex, packetId);
        }
        ByteBuf id = allocator.directBuffer(2).writeShort(packetId);
        int rest = idIndex + 2;
        return allocator
                .compositeDirectBuffer(3)
                .addComponents(true, frame.retainedSlice(0, idIndex), id, frame.retainedSlice(rest, size() - rest));
    }

    /** Returns the frame for its only subscriber. This object must not be used afterwards. */
    public ByteBuf give(int packetId) {
        if (packetId != 0) {
            frame.setShort(idIndex, packetId);
        }
        return frame;
    }

    @Override
    public void release() {
        frame.release();
    }
}
