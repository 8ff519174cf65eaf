// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes users' text safe for logs and terminals. */
public final class PlainText {

    private static final int MOST_LISTED = 20;

    private PlainText() {}

    /** The first of some names, and the number of the others. */
    public static String listOf(List<?> names) {
        return names.stream().limit(MOST_LISTED).map(Object::toString).collect(Collectors.joining(", "))
                + (names.size() > MOST_LISTED ? " and " + (names.size() - MOST_LISTED) + " more" : "");
    }

    /** Replaces each character that controls a terminal, breaks the line, changes the direction or is invisible. */
    public static String of(String text, char replacement) {
        StringBuilder plain = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            int each = text.codePointAt(i);
            plain.appendCodePoint(isPlain(each) ? each : replacement);
        }
        return plain.toString();
    }

    /** Returns the text of the bytes, or null if they are not valid UTF-8. */
    public static @Nullable String ofUtf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private static boolean isPlain(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> false;
            default -> true;
        };
    }
}
