// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.concurrent.RejectedExecutionException;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The body of an error (RFC 9457).
 *
 * @param code stable name of the error, for programs
 * @param dropped how many waiting messages the refused change would drop; null for other errors
 */
public record Problem(
        String title,
        int status,
        String code,
        String detail,
        @Nullable Long dropped,
        @Nullable String droppedBound) {

    private static final Logger LOG = LoggerFactory.getLogger(Problem.class);

    private static final int MAX_DETAIL = 4_000;

    static final String TYPE = "application/problem+json";

    static Problem of(Code code, String detail) {
        // A detail names the wrong value, which can be as large as the request.
        String shown = detail.length() <= MAX_DETAIL
                ? detail
                : detail.substring(0, MAX_DETAIL / 2) + "..." + detail.substring(detail.length() - MAX_DETAIL / 2);
        return new Problem(code.title, code.status, code.text(), shown, null, null);
    }

    private Problem dropping(@Nullable Count messages) {
        return messages == null ? this : new Problem(title, status, code, detail, messages.value(), messages.bound());
    }

    /** Describes why a request failed. Writes unexpected exceptions to the log. */
    public static Problem of(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        if (cause instanceof ApiException known) {
            return of(known.code(), String.valueOf(known.getMessage())).dropping(known.dropped());
        }
        if (cause instanceof GatewayException known && (known.isTooLarge() || known.category() != Category.FATAL)) {
            return of(codeOf(known), String.valueOf(known.getMessage()));
        }
        if (cause instanceof RejectedExecutionException) {
            return of(Code.UNAVAILABLE, "too many requests wait (expected: try again)");
        }
        LOG.error("a request to the API failed", cause);
        return of(Code.INTERNAL_ERROR, "see the log of the gateway");
    }

    private static Code codeOf(GatewayException fault) {
        if (fault.isTooLarge()) {
            return Code.TOO_LARGE;
        }
        return fault.category() == Category.RETRY ? Code.UNAVAILABLE : Code.INVALID_REQUEST;
    }
}
