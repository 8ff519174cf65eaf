// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;

/**
 * Checks what MQTT 5.0 adds to the rules for PUBLISH packets from a server: topic aliases, Receive Maximum, and no
 * message twice. The event loop of the client owns it; it ends with the connection.
 */
final class ArrivalChecker {
    /** Fewer than most subscribers have topics, so that servers must set aliases anew. */
    static final int MAX_ALIASES = 8;

    /** A client with this Receive Maximum measures latency, to which the checks would add more than the server does. */
    static final int UNCHECKED = 65_535;

    private final int receiveMaximum;
    private final Consumer<String> violated;
    private final Map<Integer, String> aliases = new HashMap<>();

    /** By the run and the flow in the {@link Stamp}: a wrong alias gives a flow a second topic. */
    private final Map<Long, String> topics = new HashMap<>();

    /** Packet ids that the server has used on this connection. */
    private final BitSet used = new BitSet();

    /** Packet ids of messages that the server must still count. */
    private final Set<Integer> unacknowledged = new HashSet<>();

    /** Packet ids whose last acknowledgement still waits in the send buffer. */
    private final List<Integer> unflushed = new ArrayList<>();

    ArrivalChecker(int receiveMaximum, Consumer<String> violated) {
        this.receiveMaximum = receiveMaximum;
        this.violated = violated;
    }

    /**
     * @param packetId 0 at QoS 0
     * @param rest the properties, which this reads, and the payload
     */
    void arrived(ByteBuf topic, int packetId, boolean dup, ByteBuf rest) {
        int alias = PropertyReader.read(rest, PacketWriter.TOPIC_ALIAS, -1);
        if (receiveMaximum == UNCHECKED) {
            return;
        }
        checkTopic(topic.toString(StandardCharsets.UTF_8), alias, rest);
        if (packetId == 0) {
            return;
        }
        if (dup && used.get(packetId)) {
            violated.accept("packet id " + packetId + " sent again on the same connection [MQTT5-4.4.0-1]");
        }
        used.set(packetId);
        unacknowledged.add(packetId);
        if (unacknowledged.size() > receiveMaximum) {
            violated.accept("more than " + receiveMaximum + " unacknowledged messages [MQTT5-3.3.4-9]");
        }
    }

    private void checkTopic(String sent, int alias, ByteBuf payload) {
        if (alias == 0 || alias > MAX_ALIASES) {
            violated.accept("topic alias " + alias + " (expected: 1.." + MAX_ALIASES + ") [MQTT5-3.1.2-26]");
            return;
        }
        if (alias > 0 && !sent.isEmpty()) {
            aliases.put(alias, sent);
        }
        String topic = sent.isEmpty() ? aliases.getOrDefault(alias, "") : sent;
        if (topic.isEmpty()) {
            violated.accept("a message without topic or known topic alias");
        } else if (payload.readableBytes() >= Stamp.BYTES) {
            String known = topics.putIfAbsent(payload.getLong(payload.readerIndex()), topic);
            if (known != null && !known.equals(topic)) {
                violated.accept("a message with the topic of another");
            }
        }
    }

    /** PUBACK or PUBCOMP is written. */
    void acknowledged(int packetId) {
        if (receiveMaximum != UNCHECKED) {
            unflushed.add(packetId);
        }
    }

    /** From now on, the server may have the acknowledgements. */
    void flushed() {
        unflushed.forEach(unacknowledged::remove);
        unflushed.clear();
    }
}
