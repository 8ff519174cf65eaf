// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;

/**
 * Decodes the texts of a URI, which is received as ISO 8859-1. Netty's decoder for UTF-8 would replace bytes that are not
 * valid, so that the text would name another topic or client.
 */
final class UriText {

    /** A request for clients can have 1,000 ids. */
    private static final int MAX_PARAMETERS = 1_024;

    private UriText() {}

    /**
     * The parameters of the query. A semicolon belongs to a value.
     *
     * @throws ApiException if a value is not UTF-8
     * @throws IllegalArgumentException if a percent sign is not followed by two hex digits
     */
    static Map<String, List<String>> parameters(String uri) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        new QueryStringDecoder(uri, StandardCharsets.ISO_8859_1, true, MAX_PARAMETERS, true)
                .parameters()
                .forEach((received, values) -> {
                    String name = utf8("parameter", received);
                    parameters.put(
                            name, values.stream().map(each -> utf8(name, each)).toList());
                });
        return parameters;
    }

    /** Decodes a segment of the path, where a plus sign is no space, unlike in a query. Throws as above. */
    static String segment(String raw) {
        return utf8("path", QueryStringDecoder.decodeComponent(raw.replace("+", "%2B"), StandardCharsets.ISO_8859_1));
    }

    private static String utf8(String name, String received) {
        byte[] bytes = received.getBytes(StandardCharsets.ISO_8859_1);
        String text = PlainText.ofUtf8(bytes);
        if (text == null) {
            throw ApiException.invalidText(name, new String(bytes, StandardCharsets.UTF_8), "percent-encoded UTF-8");
        }
        return text;
    }
}
