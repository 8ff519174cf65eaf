// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the attempts of a client reach the gateways one after another. Otherwise a slow gateway could handle an attempt
 * that the client has given up after its next one, and take that connection over. Thread-safe.
 */
final class ConnectOrder {
    private static final int CONNECT = 0x10;
    private static final int LEVEL_5 = 5;
    private static final int FLAGS_AND_KEEP_ALIVE_BYTES = 3;
    private static final int MOST_LENGTH_BYTES = 4;
    private static final int LONGEST_ID = 1_024;

    /** With the address, because nobody has checked the ID yet, and a stranger must not delay its owner. */
    private record Client(String address, String id) {}

    /** Each completes when all attempts of its client so far have ended. */
    private final Map<Client, CompletableFuture<Void>> attempts = new ConcurrentHashMap<>();

    /**
     * Returns the end of the client's earlier attempts; null if there are none.
     *
     * @param ended completes when a gateway has answered this attempt, or will no longer handle it
     */
    @Nullable
    CompletableFuture<Void> add(String address, ByteBuf firstBytes, CompletableFuture<Void> ended) {
        String id = clientIdIn(firstBytes.duplicate());
        if (id.isEmpty()) {
            return null;
        }
        Client client = new Client(address, id);
        CompletableFuture<Void> earlier;
        CompletableFuture<Void> all;
        synchronized (this) {
            earlier = attempts.get(client);
            all = earlier == null ? ended : CompletableFuture.allOf(earlier, ended);
            attempts.put(client, all);
        }
        CompletableFuture<Void> unused = all.thenRun(() -> attempts.remove(client, all));
        return earlier;
    }

    /** Empty if the bytes do not show one. The gateway judges the packet. */
    private static String clientIdIn(ByteBuf in) {
        if (!in.isReadable() || in.readByte() != CONNECT || readLength(in) < 0) {
            return "";
        }
        if (readText(in).isEmpty() || !in.isReadable(1 + FLAGS_AND_KEEP_ALIVE_BYTES)) {
            return "";
        }
        boolean hasProperties = in.readByte() == LEVEL_5;
        in.skipBytes(FLAGS_AND_KEEP_ALIVE_BYTES);
        int properties = hasProperties ? readLength(in) : 0;
        return properties >= 0 && in.isReadable(properties) ? readText(in.skipBytes(properties)) : "";
    }

    /** Returns -1 if it is incomplete or malformed. */
    private static int readLength(ByteBuf in) {
        int length = 0;
        for (int i = 0; i < MOST_LENGTH_BYTES && in.isReadable(); i++) {
            byte digit = in.readByte();
            length |= (digit & 0x7F) << (7 * i);
            if (digit >= 0) {
                return length;
            }
        }
        return -1;
    }

    private static String readText(ByteBuf in) {
        int size = in.isReadable(Short.BYTES) ? in.readUnsignedShort() : 0;
        return size <= LONGEST_ID && in.isReadable(size)
                ? in.readCharSequence(size, StandardCharsets.ISO_8859_1).toString()
                : "";
    }
}
