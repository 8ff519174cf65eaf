// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.jspecify.annotations.Nullable;

/** Finds who sends a request. Does not block. */
record Callers(Tokens tokens, Operators operators) {

    private static String secretIn(HttpHeaders headers) {
        return Objects.requireNonNullElse(Credentials.tokenOf(headers::get), "");
    }

    @Nullable
    Caller find(HttpHeaders headers) {
        String secret = secretIn(headers);
        Caller person = operators.find(secret);
        return person != null || secret.isEmpty() ? person : tokens.find(secret);
    }

    /** Behind a load balancer, the first request after a sign-in can be faster than the news of it. */
    boolean isAhead(HttpHeaders headers) {
        return operators.isAhead(secretIn(headers));
    }

    CompletionStage<Void> catchUp() {
        return operators.catchUp();
    }

    /** Why a request has no caller. */
    Problem problem(HttpHeaders headers) {
        String secret = secretIn(headers);
        if (!secret.isEmpty() && tokens.isCutOff()) {
            return Problem.of(
                    Code.UNAVAILABLE,
                    "tokens and sign-ins cannot be checked without the metadata (expected: try again, or use the token in data/node/admin-token)");
        }
        return Problem.of(
                Code.UNAUTHORIZED,
                Operators.isSignIn(secret)
                        ? "the sign-in has ended (expected: sign in again, as with mqttctl login)"
                        : "token: missing or not valid (expected: Authorization: Bearer TOKEN)");
    }
}
