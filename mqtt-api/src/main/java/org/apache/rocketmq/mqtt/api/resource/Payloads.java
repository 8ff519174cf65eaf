// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.Arrays;
import java.util.Base64;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.jspecify.annotations.Nullable;

/** Payloads in JSON: plain text, or Base64 for everything that is not UTF-8. */
public final class Payloads {

    private static final String PLAIN = "plain";
    private static final String BASE64 = "base64";

    private Payloads() {}

    public record Encoded(String text, String encoding) {}

    /** Cuts between two characters, so that text stays text. */
    static Payload shortened(Payload payload, int mostBytes) {
        if (payload.size() <= mostBytes) {
            return payload;
        }
        byte[] bytes = payload.bytes();
        int end = mostBytes;
        while (end > mostBytes - 3 && (bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return Payload.of(Arrays.copyOf(bytes, end));
    }

    public static Encoded encode(Payload payload) {
        String text = PlainText.ofUtf8(payload.bytes());
        return text == null
                ? new Encoded(Base64.getEncoder().encodeToString(payload.bytes()), BASE64)
                : new Encoded(text, PLAIN);
    }

    /** @param name of the property with the text */
    static Payload decode(String name, @Nullable String text, @Nullable String encoding) {
        String content = text == null ? "" : text;
        if (encoding == null || encoding.equals(PLAIN)) {
            return Payload.ofUtf8(content);
        }
        if (!encoding.equals(BASE64)) {
            throw ApiException.invalidText("encoding", encoding, "plain or base64");
        }
        try {
            return Payload.of(Base64.getDecoder().decode(content));
        } catch (IllegalArgumentException e) {
            throw ApiException.invalidText(name, content, "Base64 of letters, digits, + and /, with = only at the end");
        }
    }
}
