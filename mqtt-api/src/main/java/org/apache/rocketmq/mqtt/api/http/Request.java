// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.jspecify.annotations.Nullable;

/**
 * A request that its route allows. The methods throw an {@link ApiException} for invalid values.
 *
 * @param sender null if the route needs no token
 * @param address IP address of the caller
 * @param path values of the parameters in the path
 * @param header returns a header by its name, or null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Request(
        @Nullable Caller sender,
        String address,
        Map<String, String> path,
        Map<String, List<String>> query,
        UnaryOperator<@Nullable String> header,
        byte[] body,
        Scope scope) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;

    /** In the path, for a value that is a query parameter instead: some proxies change an encoded slash. */
    static final String IN_QUERY = "-";

    /** A request that concerns the whole cluster. */
    public Request(
            @Nullable Caller sender,
            String address,
            Map<String, String> path,
            Map<String, List<String>> query,
            UnaryOperator<@Nullable String> header,
            byte[] body) {
        this(sender, address, path, query, header, body, Scope.CLUSTER);
    }

    public Caller caller() {
        return Objects.requireNonNull(sender, "this route has no caller");
    }

    /** A parameter of the path. */
    public String path(String name) {
        String value = path.getOrDefault(name, IN_QUERY);
        String instead = value.equals(IN_QUERY) ? query(name) : null;
        return instead == null ? value : instead;
    }

    /** The value of a query parameter that may have only one, also if it is repeated; null if it is missing. */
    public @Nullable String query(String name) {
        return single(name, all(name), "values");
    }

    /** Returns the only distinct value of a parameter or header, or null if there is none. */
    static @Nullable String single(String name, List<String> values, String kind) {
        if (values.stream().distinct().count() > 1) {
            throw ApiException.invalid(name, values.size() + " " + kind, "one");
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /** Returns the value of a query parameter, or {@code otherwise} if it is missing. */
    public String query(String name, String otherwise) {
        return Objects.requireNonNullElse(query(name), otherwise);
    }

    public List<String> all(String name) {
        return query.getOrDefault(name, List.of());
    }

    public String required(String name) {
        String value = query(name);
        if (value == null) {
            throw ApiException.invalid(name + ": missing (expected: a query parameter)");
        }
        return value;
    }

    public boolean flag(String name, boolean otherwise) {
        String value = query(name);
        if (value == null) {
            return otherwise;
        }
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default -> throw ApiException.invalid(name, value, "true or false");
        };
    }

    /** The maximum number of items on a page. */
    public int limit() {
        String value = query("limit");
        if (value == null) {
            return DEFAULT_LIMIT;
        }
        String expected = "1.." + MAX_LIMIT;
        int limit = parse("limit", value, Integer::valueOf, expected);
        if (limit < 1 || limit > MAX_LIMIT) {
            throw ApiException.invalid("limit", value, expected);
        }
        return limit;
    }

    /** Converts a value. An {@link IllegalArgumentException} of the parser tells what is wrong. */
    public static <T> T parse(String name, String value, Function<String, T> parser, String expected) {
        try {
            return parser.apply(value);
        } catch (NumberFormatException e) {
            throw ApiException.invalid(name, value, expected);
        } catch (IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            String shown = reason.contains(value) ? "" : JsonMistake.shortened(value) + ": ";
            throw new ApiException(ApiException.Code.INVALID_REQUEST, name + ": " + shown + reason, e);
        }
    }

    /** Finds an enum constant by its name in lower case. */
    public static <E extends Enum<E>> Optional<E> constant(E[] all, @Nullable String text) {
        return Stream.of(all)
                .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(text))
                .findFirst();
    }

    /** @param time null is valid too */
    public static void requireFuture(String name, @Nullable Instant time, InstantSource clock) {
        if (time != null && !time.isAfter(clock.instant())) {
            throw ApiException.invalid(name, time, "a time in the future");
        }
    }

    public <T extends Record> T body(Class<T> type) {
        return Json.readStrictly(body, type, scope);
    }
}
