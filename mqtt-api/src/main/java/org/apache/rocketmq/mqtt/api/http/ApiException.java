// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.jspecify.annotations.Nullable;

/** A request fails. The message is sent to the client: it names the value and what was expected. */
public final class ApiException extends RuntimeException {

    /** The query parameter that confirms a change which drops waiting messages. */
    public static final String DROP_WAITING = "dropWaiting";

    private static final long serialVersionUID = 1L;

    private final Code code;
    /** Methods that the path has, if the request used another one. */
    @SuppressWarnings("serial") // never serialized
    private final List<String> allowed;

    @SuppressWarnings("serial") // never serialized
    private final @Nullable Count dropped;

    /** The kinds of errors. Programs rely on the names. */
    public enum Code {
        INVALID_REQUEST(400, "Bad Request"),
        UNAUTHORIZED(401, "Unauthorized"),
        FORBIDDEN(403, "Forbidden"),
        NOT_FOUND(404, "Not Found"),
        METHOD_NOT_ALLOWED(405, "Method Not Allowed"),
        CONFLICT(409, "Conflict"),
        DROPS_MESSAGES(409, "Conflict"),
        TOO_LARGE(413, "Content Too Large"),
        KEY_REUSED(422, "Unprocessable Content"),
        TOO_MANY_REQUESTS(429, "Too Many Requests"),
        INTERNAL_ERROR(500, "Internal Server Error"),
        UNAVAILABLE(503, "Service Unavailable");

        final int status;
        final String title;

        Code(int status, String title) {
            this.status = status;
            this.title = title;
        }

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ApiException(Code code, String detail) {
        this(code, detail, null, List.of(), null);
    }

    private ApiException(
            Code code, String detail, @Nullable Throwable cause, List<String> allowed, @Nullable Count dropped) {
        super(detail, cause);
        this.code = code;
        this.allowed = allowed;
        this.dropped = dropped;
    }

    public ApiException(Code code, String detail, Throwable cause) {
        this(code, detail, cause, List.of(), null);
    }

    /** @param expected what would be valid */
    public static ApiException invalid(String name, Object value, String expected) {
        return new ApiException(Code.INVALID_REQUEST, name + ": " + value + " (expected: " + expected + ")");
    }

    /** The same for a text of any length, of which it shows the beginning. */
    public static ApiException invalidText(String name, String value, String expected) {
        return invalid(name, JsonMistake.shortened(value), expected);
    }

    public static ApiException notFound(String detail) {
        return new ApiException(Code.NOT_FOUND, detail);
    }

    public static ApiException conflict(String detail) {
        return new ApiException(Code.CONFLICT, detail);
    }

    /** A change would drop waiting messages, and its request does not confirm that with {@link #DROP_WAITING}. */
    public static ApiException dropsMessages(Count dropped) {
        String number = dropped.value() + (dropped.value() == 1 ? " waiting message" : " waiting messages");
        String effect = dropped.equals(Count.UNKNOWN)
                ? "may drop waiting messages, which cannot be counted now"
                : "drops " + (dropped.isExact() ? "" : dropped.isOpen() ? "at least " : "up to ") + number;
        return new ApiException(
                Code.DROPS_MESSAGES,
                "the change " + effect + " (expected: " + DROP_WAITING + "=true to confirm it)",
                null,
                List.of(),
                dropped);
    }

    public static ApiException forbidden(String detail) {
        return new ApiException(Code.FORBIDDEN, detail);
    }

    public static ApiException invalid(String detail) {
        return new ApiException(Code.INVALID_REQUEST, detail);
    }

    public Code code() {
        return code;
    }

    static ApiException wrongMethod(String method, List<String> allowed) {
        return new ApiException(
                Code.METHOD_NOT_ALLOWED,
                "method: " + method + " (expected: " + String.join(", ", allowed) + ")",
                null,
                allowed,
                null);
    }

    @Nullable
    Count dropped() {
        return dropped;
    }

    List<String> allowed() {
        return allowed;
    }
}
