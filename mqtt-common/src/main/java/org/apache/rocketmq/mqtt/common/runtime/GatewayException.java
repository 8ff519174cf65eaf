// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A failure of the gateway or of a service that it depends on. Faults of clients are return values, not exceptions. */
public final class GatewayException extends RuntimeException {

    /** How the caller can react. */
    public enum Category {
        /** The same call may succeed later: the service is busy, down or unreachable. */
        RETRY,
        /** The same call will fail again: the request is too large, not permitted or over a limit. */
        REFUSED,
        /** The caller has withdrawn the request, so it was not executed. This is not an error. */
        UNWANTED,
        /** This part of the gateway cannot continue: it is misconfigured or incompatible. */
        FATAL
    }

    private final Category category;
    private final boolean isTooLarge;
    private final @Nullable String quota;

    public GatewayException(Category category, String message) {
        this(category, message, null);
    }

    public GatewayException(Category category, String message, @Nullable Throwable cause) {
        this(category, message, cause, false, null);
    }

    private GatewayException(
            Category category, String message, @Nullable Throwable cause, boolean isTooLarge, @Nullable String quota) {
        super(message, cause);
        this.category = category;
        this.isTooLarge = isTooLarge;
        this.quota = quota;
    }

    /** A message is refused because of its size. */
    public static GatewayException tooLarge(Category category, String message) {
        return new GatewayException(category, message, null, true, null);
    }

    /** A quota of the user is used up. The client may see the message. */
    public static GatewayException overQuota(String quota, String message) {
        return new GatewayException(Category.REFUSED, message, null, false, quota);
    }

    /** Unwraps the failure of a stage. Any other exception becomes a GatewayException of category RETRY. */
    public static GatewayException of(Throwable fault) {
        boolean isWrapping = fault instanceof CompletionException || fault instanceof ExecutionException;
        Throwable cause = isWrapping && fault.getCause() != null ? fault.getCause() : fault;
        return cause instanceof GatewayException known
                ? known
                : new GatewayException(Category.RETRY, String.valueOf(cause), cause);
    }

    /** The message of the innermost cause, for operators. Those of the outer ones repeat names of Java classes. */
    public static String plainText(Throwable fault) {
        Throwable cause = fault;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String text = cause.getMessage();
        return text != null
                ? text
                : cause instanceof TimeoutException
                        ? "time-out"
                        : cause.getClass().getSimpleName();
    }

    /** Whether the other side answered and refused, as opposed to a failed connection. */
    public boolean isRemoteRefusal() {
        return getCause() == null;
    }

    public Category category() {
        return category;
    }

    /** Whether a smaller message would be accepted. */
    public boolean isTooLarge() {
        return isTooLarge;
    }

    /** The name of the quota that has refused the request; null if none has. */
    public @Nullable String quota() {
        return quota;
    }
}
