// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/**
 * What the gateway needs of a ClientHello (RFC 8446 section 4.1.2) before a library reads it.
 *
 * @param suites the numbers of the offered cipher suites
 * @param maxRecordSize in bytes of plain text; less than {@link #LARGEST_RECORD} if the client asks for that
 * @param serverName as the client spells it; empty if it has sent none
 * @param hasOddName whether the name is empty, too long or not printable ASCII, which BoringSSL may refuse
 */
record TlsHello(Set<Integer> suites, int maxRecordSize, String serverName, boolean hasOddName) {

    static final int LARGEST_RECORD = 1 << 14;

    /** For bytes that are no ClientHello. The JDK then tells the client what is wrong. */
    static final TlsHello INVALID = new TlsHello(Set.of(), LARGEST_RECORD, "", false);

    /** A version of 2 bytes and a random number. */
    private static final int START = 2 + 32;

    // RFC 6066, sections 3 and 4
    private static final int SERVER_NAME = 0;
    private static final int MAX_FRAGMENT_LENGTH = 1;
    private static final int LAST_FRAGMENT_CODE = 4;

    /** The length of the list, the type of its only name, and the length of that name. */
    private static final int NAME_HEADER = 2 + 1 + 2;

    private static final int MAX_NAME = 255;

    /** @param body of the handshake message; it is not changed */
    static TlsHello of(ByteBuf body) {
        try {
            return read(body.slice().skipBytes(START));
        } catch (IndexOutOfBoundsException e) { // a length field is wrong
            return INVALID;
        }
    }

    private static TlsHello read(ByteBuf rest) {
        rest.skipBytes(rest.readUnsignedByte()); // session
        Set<Integer> suites = new HashSet<>();
        for (ByteBuf offered = rest.readSlice(rest.readUnsignedShort()); offered.isReadable(2); ) {
            suites.add(offered.readUnsignedShort());
        }
        rest.skipBytes(rest.readUnsignedByte()); // compression methods
        if (rest.isReadable()) {
            rest.skipBytes(2); // length of the extensions
        }
        int maxRecordSize = LARGEST_RECORD;
        String name = "";
        boolean hasOddName = false;
        while (rest.isReadable()) {
            int type = rest.readUnsignedShort();
            ByteBuf content = rest.readSlice(rest.readUnsignedShort());
            if (type == MAX_FRAGMENT_LENGTH) {
                maxRecordSize = 256 << Math.min(content.readUnsignedByte(), LAST_FRAGMENT_CODE);
            } else if (type == SERVER_NAME) {
                name = nameIn(content);
                hasOddName = name.isEmpty() || !name.chars().allMatch(each -> each > ' ' && each <= '~');
            }
        }
        return new TlsHello(suites, maxRecordSize, name, hasOddName);
    }

    private static String nameIn(ByteBuf list) {
        int length = list.isReadable(NAME_HEADER) ? list.getUnsignedShort(NAME_HEADER - 2) : 0;
        return length > 0 && length <= MAX_NAME && list.isReadable(NAME_HEADER + length)
                ? list.toString(NAME_HEADER, length, StandardCharsets.UTF_8)
                : "";
    }
}
