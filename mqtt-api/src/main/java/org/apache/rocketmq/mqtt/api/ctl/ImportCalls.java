// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The requests of an import. Their exceptions are unchecked, so that the readers of files do not take them for their own.
 *
 * @param reason for the audit log
 */
record ImportCalls(ApiClient api, @Nullable String reason) {

    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    boolean exists(String path) {
        try {
            return api.send("GET", path, null).status() != 404;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonObject send(String method, String path, @Nullable JsonObject body) {
        String query = reason == null || body == null ? "" : "?reason=" + ApiClient.encode(reason);
        try {
            ApiClient.Answer answer = api.send(method, path + query, body == null ? null : body.toString());
            if (answer.status() >= 400) {
                JsonElement detail = answer.body().get("detail");
                throw new RefusedException(detail == null ? "status " + answer.status() : detail.getAsString());
            }
            return answer.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
