// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a message as the data of an event.
 *
 * @param type its media type
 * @param form how the JSON format of an event contains it
 */
record EventData(Payload payload, String type, Form form) {
    private static final String JSON = "application/json";
    static final String BYTES = "application/octet-stream";

    /** Deeper JSON would make many receivers refuse the whole request. */
    private static final int MAX_DEPTH = 50;

    /** RFC 2046. MQTT allows any text as a Content Type. */
    private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w.+-]+/[\\w.+-]+( ?;[ -~]{0,200})?");

    private static final Pattern JSON_TYPE = Pattern.compile("[^/]+/([^;]*\\+)?json( ?;.*)?", Pattern.CASE_INSENSITIVE);
    /** The Java SDK of CloudEvents takes JSON as {@code data} only with these types. */
    private static final Pattern COMMON_JSON_TYPE = Pattern.compile("(application|text)/([a-z]+\\+)?json(;.*)?");

    private static final Pattern OTHER_CHARSET = Pattern.compile("charset=(?!\"?utf-8\\b)", Pattern.CASE_INSENSITIVE);
    /** Control characters, and the byte order mark that decoders drop. */
    private static final Pattern NOT_TEXT = Pattern.compile("^\\uFEFF|[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F]");

    enum Form {
        JSON,
        TEXT,
        BASE64
    }

    /** Keeps the publisher's type. Without one, only an object or an array counts as JSON: {@code 1.10} is text. */
    static EventData of(Message message) {
        Payload payload = message.payload();
        String type = declaredType(message);
        String text = textOf(payload);
        if (type == null) {
            if (text == null || NOT_TEXT.matcher(text).find()) {
                return new EventData(payload, BYTES, Form.BASE64);
            }
            return isDocument(text)
                    ? new EventData(payload, JSON, Form.JSON)
                    : new EventData(payload, "text/plain; charset=utf-8", Form.TEXT);
        }
        if (text == null || OTHER_CHARSET.matcher(type).find()) {
            return new EventData(payload, type, Form.BASE64);
        }
        if (JSON_TYPE.matcher(type).matches()) {
            boolean isCommon = COMMON_JSON_TYPE.matcher(type).matches() && isJson(text);
            return new EventData(payload, type, isCommon ? Form.JSON : Form.BASE64);
        }
        return new EventData(payload, type, type.startsWith("text/") ? Form.TEXT : Form.BASE64);
    }

    private static @Nullable String declaredType(Message message) {
        String declared = message.properties().contentType();
        return declared != null && MEDIA_TYPE.matcher(declared).matches() ? declared : null;
    }

    /** Null if it is not UTF-8. */
    private static @Nullable String textOf(Payload payload) {
        String text = payload.utf8();
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), payload.bytes()) ? text : null;
    }

    private static boolean isDocument(String text) {
        return (text.startsWith("{") || text.startsWith("[")) && isJson(text);
    }

    /** Strictly, because the text becomes part of the request as it is. */
    private static boolean isJson(String text) {
        if (text.isEmpty() || "{[-0123456789tf\" \t\r\n".indexOf(text.charAt(0)) < 0) {
            return false;
        }
        try (JsonReader in = new JsonReader(new StringReader(text))) {
            in.setStrictness(Strictness.STRICT);
            in.setNestingLimit(MAX_DEPTH);
            var _ = JsonParser.parseReader(in); // unlike skipping, this checks the strings
            return !text.isBlank() && in.peek() == JsonToken.END_DOCUMENT;
        } catch (IOException | JsonParseException e) { // not an error: the payload is other text
            return false;
        }
    }

    boolean isPlainText() {
        return type.toLowerCase(Locale.ROOT).startsWith("text/plain");
    }

    /** Whether web frameworks may refuse it as a body: they parse only objects and arrays, and know few charsets. */
    boolean isUnusualBody() {
        return OTHER_CHARSET.matcher(type).find() || (JSON_TYPE.matcher(type).matches() && !isDocument(payload.utf8()));
    }

    void writeTo(JsonWriter out) throws IOException {
        out.name("datacontenttype").value(type);
        switch (form) {
            case JSON -> out.name("data").jsonValue(payload.utf8());
            case TEXT -> out.name("data").value(payload.utf8());
            case BASE64 -> out.name("data_base64").value(Base64.getEncoder().encodeToString(payload.bytes()));
        }
    }
}
