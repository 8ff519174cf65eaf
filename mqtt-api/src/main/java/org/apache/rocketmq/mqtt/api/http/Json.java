// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/** JSON of records. Leaves out null values, and writes times as RFC 3339 in UTC. Safe for any thread. */
public final class Json {

    private static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapter(Instant.class, new Time().nullSafe())
            .create();

    private static final Instant EARLIEST = Instant.ofEpochMilli(Long.MIN_VALUE);
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** Precedes the names of the objects around a mistake, which users choose. */
    private static final String PATH = " path ";

    private Json() {}

    public static byte[] write(Object value) {
        return GSON.toJson(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads what another gateway has written. Ignores properties that this version does not know. */
    public static <T> T read(byte[] json, Class<T> type) {
        T value = GSON.fromJson(new String(json, StandardCharsets.UTF_8), type);
        if (value == null) {
            throw new JsonParseException("no content (expected: a JSON object)");
        }
        return value;
    }

    /** Reads what a user has written. @throws ApiException if it is not valid, or has an unknown property */
    static <T extends Record> T readStrictly(byte[] json, Class<T> type, Scope scope) {
        return convert(scope.enter(object(text(json))), type);
    }

    /** Bytes that are not UTF-8 become lone surrogates, which the reader refuses with their place. */
    private static String text(byte[] json) {
        CharsetDecoder decoder = StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(Character.MIN_SURROGATE));
        try {
            return decoder.decode(ByteBuffer.wrap(json)).toString();
        } catch (CharacterCodingException e) {
            throw new UncheckedIOException("UTF-8 has all characters", e);
        }
    }

    /** Converts a part of what a user has written, like {@link #readStrictly}. */
    public static <T extends Record> T convert(JsonElement value, Class<T> type) {
        if (!(value instanceof JsonObject object)) {
            String shown = value.isJsonNull() ? "null, or nothing after a comma" : value.toString();
            throw ApiException.invalid("value", JsonMistake.shortened(shown), "a JSON object");
        }
        String mistake = new JsonMistake(GSON).find(object, type);
        if (mistake != null) {
            throw ApiException.invalid(mistake);
        }
        return GSON.fromJson(object, type);
    }

    private static JsonObject object(String text) {
        UniqueNameReader reader = new UniqueNameReader(text);
        try {
            JsonElement element = GSON.fromJson(reader, JsonElement.class);
            if (element instanceof JsonObject object && reader.peek() == JsonToken.END_DOCUMENT) {
                return object;
            }
        } catch (JsonParseException | IOException e) {
            throw new ApiException(
                    ApiException.Code.INVALID_REQUEST, "body: " + describe(e) + " (expected: a JSON object)", e);
        }
        throw ApiException.invalid("body", text.isBlank() ? "empty" : JsonMistake.shortened(text), "a JSON object");
    }

    /** What is wrong, and where. Leaves out Gson's advice for programmers. */
    private static String describe(Exception fault) {
        Throwable cause = fault.getCause() == null ? fault : fault.getCause();
        String text = String.valueOf(cause.getMessage())
                .lines()
                .findFirst()
                .orElse("")
                .replaceFirst("^Use JsonReader.* JSON at ", "not valid at ");
        int path = text.indexOf(PATH) + PATH.length();
        return path < PATH.length() ? text : text.substring(0, path) + JsonMistake.shortened(text.substring(path));
    }

    /** @throws DateTimeException if the text is not a time with an offset, or milliseconds cannot express it */
    public static Instant time(String text) {
        Instant time = OffsetDateTime.parse(text).toInstant();
        if (time.isBefore(EARLIEST) || time.isAfter(LATEST)) {
            throw new DateTimeException(text + " (expected: " + EARLIEST + " to " + LATEST + ")");
        }
        return time;
    }

    private static final class Time extends TypeAdapter<Instant> {
        @Override
        public void write(JsonWriter out, Instant value) throws IOException {
            out.value(value.toString());
        }

        @Override
        public Instant read(JsonReader in) throws IOException {
            return time(in.nextString());
        }
    }
}
