// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The protocols that clients speak at a wrong port, by their first bytes. */
public enum KnownProtocol {
    MQTT("\020"),
    TLS("\026"),
    HTTP("GET ", "HEAD", "POST", "PUT ", "DELE", "PATC", "OPTI", "CONN", "PRI "),
    AMQP("AMQP"),
    PROXY("PROX", "\r\n\r\n");

    private static final int LONGEST_START = 4;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> starts;

    KnownProtocol(String... starts) {
        this.starts = List.of(starts);
    }

    /** Whether these bytes are too few to tell, because a known protocol begins with them. Reads nothing. */
    static boolean mayBeginWith(ByteBuf first) {
        String start = startOf(first);
        return Stream.of(values())
                .flatMap(protocol -> protocol.starts.stream())
                .anyMatch(known -> known.length() > start.length() && known.startsWith(start));
    }

    private static String startOf(ByteBuf first) {
        return first.toString(
                first.readerIndex(), Math.min(first.readableBytes(), LONGEST_START), StandardCharsets.ISO_8859_1);
    }

    /** Names the mistake of a client that begins with another known protocol; null for other bytes. Reads nothing. */
    public @Nullable String mistakeIn(ByteBuf first) {
        String start = startOf(first);
        for (KnownProtocol spoken : values()) {
            if (spoken != this && spoken.starts.stream().anyMatch(start::startsWith)) {
                return "not " + this + ": the client speaks " + spoken + ", which this listener does not expect";
            }
        }
        return null;
    }
}
