// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;

/** Finds the client ID in the beginning of a CONNECT, for a front. The gateway validates the packet. */
public final class ClientIdReader {
    private static final int CONNECT = 0x10;
    private static final int LEVEL_5 = 5;
    private static final int LONGEST_ID = 1_024;

    /** Only a PUBLISH needs the time. */
    private static final InstantSource NO_CLOCK = InstantSource.fixed(Instant.EPOCH);

    private ClientIdReader() {}

    /** Returns one character for each byte of the ID; none if the bytes do not contain it. Does not change the buffer. */
    public static String read(ByteBuf firstBytes) {
        ByteBuf in = firstBytes.duplicate();
        FieldReader fields = new FieldReader(NO_CLOCK, in, in.writerIndex(), null, null);
        if ((fields.oneByte() & 0xF0) != CONNECT) { // MQTT 3.1 may have flags
            return "";
        }
        fields.variableLength(); // of the packet
        if (fields.text().isEmpty()) { // protocol name
            return "";
        }
        boolean hasProperties = fields.oneByte() == LEVEL_5;
        fields.oneByte(); // flags
        fields.twoBytes(); // keep-alive
        int properties = hasProperties ? fields.variableLength() : 0;
        in.skipBytes(Math.min(properties, fields.remaining()));
        int size = fields.twoBytes();
        return size <= Math.min(LONGEST_ID, fields.remaining())
                ? in.toString(in.readerIndex(), size, StandardCharsets.ISO_8859_1)
                : "";
    }
}
