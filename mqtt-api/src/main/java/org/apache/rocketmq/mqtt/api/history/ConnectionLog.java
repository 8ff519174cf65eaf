// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteWriter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientId;

/**
 * The latest connects and disconnects, packed into a ring of blocks. A fleet never stops reconnecting, so the memory is
 * fixed from the start, and holds no objects for the garbage collector to copy. Guarded by this.
 */
final class ConnectionLog {
    static final int BLOCK_BYTES = 64 << 10;

    private final ByteBuffer[] blocks;
    /** The time of the latest event in each block. */
    private final long[] latestMillis;

    private int current;
    private long sinceMillis;

    ConnectionLog(int blockCount, long createdAtMillis) {
        blocks = new ByteBuffer[blockCount];
        Arrays.setAll(blocks, index -> ByteBuffer.allocate(BLOCK_BYTES));
        latestMillis = new long[blockCount];
        sinceMillis = createdAtMillis;
    }

    /** Takes {@link Connected} and {@link Disconnected}. Returns false if the event is larger than a block. */
    boolean add(ClientEvent event) {
        byte[] bytes = encode(event);
        if (bytes.length > BLOCK_BYTES) {
            return false;
        }
        synchronized (this) {
            if (blocks[current].remaining() < bytes.length) {
                current = (current + 1) % blocks.length;
                if (blocks[current].position() > 0) {
                    sinceMillis = Math.max(sinceMillis, latestMillis[current] + 1);
                }
                blocks[current].clear();
            }
            blocks[current].put(bytes);
            latestMillis[current] = Math.max(latestMillis[current], event.atMillis());
        }
        return true;
    }

    /** Since when no event is missing. */
    synchronized long sinceMillis() {
        return sinceMillis;
    }

    /** The oldest first, except for those that are added meanwhile. */
    synchronized Stream<ClientEvent> stream() {
        return IntStream.rangeClosed(current + 1, current + blocks.length)
                .mapToObj(index -> copyOf(index % blocks.length))
                .mapMulti((in, events) -> {
                    while (in.hasMore()) {
                        events.accept(decode(in));
                    }
                });
    }

    /** Event loops wait only for the copy, not for the decoding. */
    private synchronized ByteReader copyOf(int index) {
        byte[] copy = new byte[blocks[index].position()];
        blocks[index].get(0, copy);
        return new ByteReader(ByteBuffer.wrap(copy));
    }

    private static byte[] encode(ClientEvent event) {
        Disconnected end = event.change() instanceof Disconnected ended ? ended : null;
        Connection connection = end == null ? ((Connected) event.change()).connection() : end.connection();
        ByteWriter out = new ByteWriter();
        out.text(event.client().value())
                .number(event.epoch())
                .number(event.sequence())
                .number(event.atMillis());
        out.text(connection.user()).text(connection.address()).number(connection.port());
        out.text(connection.protocol()).number(connection.keepAliveSeconds()).flag(connection.cleanStart());
        out.number(connection.expirySeconds())
                .number(connection.connectedAtMillis())
                .flag(end != null);
        if (end != null) {
            Successor successor = end.successor();
            out.text(end.reason()).text(end.detail()).flag(successor != null);
            if (successor != null) {
                out.text(successor.gateway()).text(successor.address());
            }
        }
        return out.toBytes();
    }

    private static ClientEvent decode(ByteReader in) {
        return new ClientEvent(new ClientId(in.text()), in.number(), in.number(), in.number(), decodeChange(in));
    }

    private static ClientEvent.Change decodeChange(ByteReader in) {
        Connection connection = new Connection(
                in.text(), in.text(), in.small(), in.text(), in.small(), in.flag(), in.number(), in.number());
        return in.flag()
                ? new Disconnected(
                        connection, in.text(), in.text(), in.flag() ? new Successor(in.text(), in.text()) : null)
                : new Connected(connection);
    }
}
