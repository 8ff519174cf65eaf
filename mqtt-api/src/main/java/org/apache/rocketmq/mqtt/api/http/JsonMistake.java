// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the value in a JSON object that does not fit a record. Gson changes some of these values silently, and its
 * exceptions do not name the others. Texts such as {@code "1"} and {@code "true"} fit numbers and booleans, and every
 * number or boolean fits a text.
 */
record JsonMistake(Gson gson) {

    private static final int SHOWN = 60;

    /** The first wrong value with its name, and what was expected; null if there is none. */
    @Nullable
    String find(JsonObject object, Class<? extends Record> type) {
        return findInObject("", object, type);
    }

    /** @param prefix of the names of its properties */
    private @Nullable String findInObject(String prefix, JsonObject object, Class<?> type) {
        List<String> known = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        for (String name : object.keySet()) {
            if (!known.contains(name)) {
                return "property: " + prefix + shortened(name) + " (expected: " + String.join(", ", known) + ")";
            }
        }
        for (RecordComponent each : type.getRecordComponents()) {
            JsonElement value = object.get(each.getName());
            String found =
                    isGiven(value, each.getType()) ? find(prefix + each.getName(), value, each.getGenericType()) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Null stands for a missing value, unless the record needs one. */
    private static boolean isGiven(@Nullable JsonElement value, Class<?> type) {
        return value != null && (type.isPrimitive() || !value.isJsonNull());
    }

    private @Nullable String find(String name, JsonElement value, Type type) {
        if (value instanceof JsonObject object && type instanceof Class<?> record && record.isRecord()) {
            return findInObject(name + ".", object, record);
        }
        if (value instanceof JsonArray items && type instanceof ParameterizedType list) {
            for (int i = 0; i < items.size(); i++) {
                String found = find(name + "[" + i + "]", items.get(i), list.getActualTypeArguments()[0]);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        if (fits(value, type)) {
            return null;
        }
        String text = value instanceof JsonPrimitive simple ? simple.getAsString() : value.toString();
        return name + ": " + shortened(text) + " (expected: " + expected(type, text) + ")";
    }

    private boolean fits(JsonElement value, Type type) {
        if (type == JsonElement.class) {
            return true;
        }
        if (value.isJsonNull()) {
            return false;
        }
        if (value instanceof JsonPrimitive simple && isBoolean(type)) {
            return simple.getAsString().equalsIgnoreCase("true")
                    || simple.getAsString().equalsIgnoreCase("false");
        }
        if (value instanceof JsonPrimitive simple && simple.isNumber() && isNumber(type)) {
            return isWhole(simple, type);
        }
        try {
            var _ = gson.fromJson(value, type);
            return true;
        } catch (JsonParseException | DateTimeException e) {
            return false; // the caller names the value
        }
    }

    /** Gson would cut off the fraction, or the upper bits. */
    private static boolean isWhole(JsonPrimitive number, Type type) {
        try {
            BigDecimal exact = number.getAsBigDecimal();
            long whole = exact.longValueExact();
            return isLong(type) || whole == (int) whole;
        } catch (ArithmeticException | NumberFormatException e) {
            return false; // the caller names the value
        }
    }

    private static boolean isBoolean(Type type) {
        return type == Boolean.class || type == boolean.class;
    }

    private static boolean isLong(Type type) {
        return type == Long.class || type == long.class;
    }

    private static boolean isNumber(Type type) {
        return type == Integer.class || type == int.class || isLong(type);
    }

    private static String expected(Type type, String text) {
        if (type == Instant.class) {
            return "a time such as 2027-01-31T00:00:00Z";
        }
        if (type == String.class) {
            return "text";
        }
        if (isBoolean(type)) {
            return "true or false";
        }
        if (isNumber(type)) {
            return text.matches("-?\\d+") ? "fewer digits" : "a whole number";
        }
        return type instanceof ParameterizedType list
                        && list.getRawType() instanceof Class<?> raw
                        && Collection.class.isAssignableFrom(raw)
                ? "a list"
                : "an object";
    }

    static String shortened(String text) {
        return text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "...";
    }
}
