// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the PUBLISH packets to one MQTT 5.0 client (section 3.3). It chooses topic aliases if the client accepts
 * them: repeated topics are then sent as a number. The end of a packet, {@link PublishTail}, can be shared with other
 * receivers.
 *
 * <p>Packets must be written in the order in which they are encoded, because each can change the meaning of an alias.
 * Event loop only; ends with the connection [MQTT5-3.3.2-7].
 */
public final class PublishEncoder {

    /** The most aliases that the gateway uses for one client. */
    private static final int MAX_ALIASES = 32;

    private static final int ALIAS_SIZE = 3;
    /** An alias can also make both length fields of the packet longer. */
    private static final int LARGEST_GROWTH = ALIAS_SIZE + 2;

    private static final int EXPIRY_SIZE = 5;
    private static final long MOST_SECONDS = 0xFFFF_FFFFL;

    private final Host host;
    private final long maxPacketSize;
    private final int maxAliases;
    /** The alias of each topic, least recently used first. */
    private final Map<String, Integer> aliases = new LinkedHashMap<>(0, 0.75F, true);

    /**
     * What differs between the packets for one message.
     *
     * @param packetId 0 at QoS 0
     * @param dup whether the client may have received the message before [MQTT-3.3.1-1]
     * @param retain value of the RETAIN flag
     * @param identifiers subscription identifiers
     */
    public record Head(Qos qos, int packetId, boolean dup, boolean retain, List<Integer> identifiers) {}

    /**
     * @param maxPacketSize largest packet that the client accepts [MQTT5-3.1.2-24]
     * @param topicAliasMaximum highest alias that the client accepts; 0: none [MQTT5-3.1.2-26]
     */
    public PublishEncoder(Host host, long maxPacketSize, int topicAliasMaximum) {
        this.host = host;
        this.maxPacketSize = maxPacketSize;
        this.maxAliases = Math.min(topicAliasMaximum, MAX_ALIASES);
    }

    /** The aliases that the client knows, by topic. */
    public Map<String, Integer> aliases() {
        return Ordered.copyOf(aliases);
    }

    /** Continues with the {@link #aliases} of the connection's last gateway. */
    public void restore(Map<String, Integer> known) {
        aliases.putAll(new TreeMap<>(known));
    }

    /** Whether the client accepts a packet of this size. If not, the message counts as delivered [MQTT5-3.1.2-25]. */
    public boolean accepts(Message message, Qos qos, List<Integer> identifiers) {
        return accepts(message, qos, identifiers, 0);
    }

    private boolean accepts(Message message, Qos qos, List<Integer> identifiers, int growth) {
        return maxPacketSize >= FixedHeader.LARGEST_PACKET
                || sizeWithoutAlias(message, qos, identifiers) + growth <= maxPacketSize;
    }

    private static long sizeWithoutAlias(Message message, Qos qos, List<Integer> identifiers) {
        int properties = sizeOfOwnProperties(message, identifiers) + PublishTail.sizeOfProperties(message.properties());
        int length = length(ByteBufUtil.utf8Bytes(PublishFrame.topicOf(message)), qos, properties)
                + message.payload().size();
        return 1L + FixedHeader.sizeOfLength(length) + length;
    }

    private static int length(int topicLength, Qos qos, int properties) {
        return 2 + topicLength + (qos == Qos.AT_MOST_ONCE ? 0 : 2) + FixedHeader.sizeOfLength(properties) + properties;
    }

    private static int sizeOfOwnProperties(Message message, List<Integer> identifiers) {
        int size = message.properties().expiresAtMillis() == 0 ? 0 : EXPIRY_SIZE;
        for (int i = 0; i < identifiers.size(); i++) {
            size += 1 + FixedHeader.sizeOfLength(identifiers.get(i));
        }
        return size;
    }

    /**
     * Encodes a packet.
     *
     * @param shared end of the packet, if other sessions get the message too; it stays the property of the caller
     */
    public ByteBuf encode(Message message, Head head, @Nullable PublishTail shared, ByteBufAllocator allocator) {
        if (shared == null) {
            int tail = PublishTail.sizeOfProperties(message.properties())
                    + message.payload().size();
            ByteBuf out = encodeUpToTail(message, head, tail, tail, allocator);
            PublishTail.write(out, message);
            return out;
        }
        boolean joinsTail = shared.size() > PublishFrame.MAX_COPIED;
        ByteBuf out = encodeUpToTail(message, head, shared.size(), joinsTail ? 0 : shared.size(), allocator);
        return joinsTail
                ? allocator.compositeDirectBuffer(2).addComponents(true, out, shared.share())
                : shared.copyTo(out);
    }

    /** Encodes a packet up to its payload. */
    public ByteBuf encodeHead(Message message, Head head, ByteBufAllocator allocator) {
        int properties = PublishTail.sizeOfProperties(message.properties());
        ByteBuf out =
                encodeUpToTail(message, head, properties + message.payload().size(), properties, allocator);
        PublishTail.writeProperties(out, message.properties());
        return out;
    }

    /** @param room how many bytes of the tail the caller adds to the buffer */
    private ByteBuf encodeUpToTail(Message message, Head head, int tail, int room, ByteBufAllocator allocator) {
        String topic = PublishFrame.topicOf(message);
        Integer known = maxAliases == 0 ? null : aliases.get(topic);
        int alias = known == null ? newAlias(topic, message, head) : known;
        int topicLength = known == null ? ByteBufUtil.utf8Bytes(topic) : 0;
        int payload = message.payload().size();

        int properties =
                sizeOfOwnProperties(message, head.identifiers()) + (alias == 0 ? 0 : ALIAS_SIZE) + tail - payload;
        int length = length(topicLength, head.qos(), properties) + payload;

        ByteBuf out = allocator.directBuffer(1 + FixedHeader.sizeOfLength(length) + length - tail + room);
        out.writeByte(PublishFrame.firstByte(head.qos(), head.dup(), head.retain()));
        FixedHeader.writeLength(out, length);
        out.writeShort(topicLength);
        if (known == null) {
            ByteBufUtil.writeUtf8(out, topic);
        }
        if (head.qos() != Qos.AT_MOST_ONCE) {
            out.writeShort(head.packetId());
        }
        FixedHeader.writeLength(out, properties);
        writeOwnProperties(out, message, head.identifiers(), alias);
        return out;
    }

    /**
     * Sets an alias for a new topic. Returns 0 if the client accepts none, the topic is not longer than an alias, or the
     * packet would be too large.
     */
    private int newAlias(String topic, Message message, Head head) {
        if (maxAliases == 0
                || topic.length() <= ALIAS_SIZE
                || !accepts(message, head.qos(), head.identifiers(), LARGEST_GROWTH)) {
            return 0;
        }
        int alias = aliases.size() + 1;
        if (alias > maxAliases) {
            Map.Entry<String, Integer> oldest = aliases.entrySet().iterator().next();
            alias = oldest.getValue();
            aliases.remove(oldest.getKey());
        }
        aliases.put(topic, alias);
        return alias;
    }

    private void writeOwnProperties(ByteBuf out, Message message, List<Integer> identifiers, int alias) {
        if (alias != 0) {
            out.writeByte(Property.TOPIC_ALIAS.identifier).writeShort(alias);
        }
        for (int i = 0; i < identifiers.size(); i++) {
            out.writeByte(Property.SUBSCRIPTION_IDENTIFIER.identifier);
            FixedHeader.writeLength(out, identifiers.get(i));
        }
        long expiresAt = message.properties().expiresAtMillis();
        if (expiresAt != 0) { // the part of a second that has begun counts [MQTT5-3.3.2-6]
            long left = Math.max(0, expiresAt - host.millis());
            out.writeByte(Property.MESSAGE_EXPIRY.identifier)
                    .writeInt((int) Math.min((left + 999) / 1_000, MOST_SECONDS));
        }
    }
}
