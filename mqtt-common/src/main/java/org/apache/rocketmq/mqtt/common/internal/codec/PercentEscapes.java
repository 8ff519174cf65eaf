// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.util.HexFormat;

/** Writes characters as {@code %XX}, with their code point in hex. */
public final class PercentEscapes {

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PercentEscapes() {}

    /** Escapes the given ASCII characters, {@code %} and control characters. */
    public static String escape(String text, String special) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%' || Character.isISOControl(c) || special.indexOf(c) >= 0) {
                escaped.append('%').append(HEX.toHexDigits((byte) c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    /** A {@code %} without two digits stays, because devices can write any topic. */
    public static String unescape(String text) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        StringBuilder plain = new StringBuilder(text.length());
        int i = 0;
        while (i < text.length()) {
            boolean isEscape = text.charAt(i) == '%'
                    && i + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(i + 1))
                    && HexFormat.isHexDigit(text.charAt(i + 2));
            plain.append(isEscape ? (char) HexFormat.fromHexDigits(text, i + 1, i + 3) : text.charAt(i));
            i += isEscape ? 3 : 1;
        }
        return plain.toString();
    }
}
