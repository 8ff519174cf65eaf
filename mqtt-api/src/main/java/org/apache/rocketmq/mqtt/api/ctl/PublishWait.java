// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What {@code publish --wait} adds to a request: more time, and failures that the API answers as a success. */
final class PublishWait {

    private static final int DEFAULT_SECONDS = 10;
    private static final Set<String> ARRIVED = Set.of("acknowledged", "sent");

    private PublishWait() {}

    /** How long the gateway may wait. It refuses at once a time that is not valid. */
    static int seconds(Map<String, String> options) {
        if (!options.containsKey("wait")) {
            return 0;
        }
        String text = options.getOrDefault("timeoutSeconds", "");
        return text.matches("\\+?[0-9]{1,6}") ? Integer.parseInt(text) : DEFAULT_SECONDS;
    }

    /** Null if the command did not wait, or got what it waited for. */
    static @Nullable String failure(Map<String, String> options, JsonObject published) {
        String awaited = options.get("wait");
        if (awaited == null) {
            return null;
        }
        if (!published.has(awaited)) {
            return "the message is published, but no " + awaited + " came in " + seconds(options) + " s";
        }
        if (published.get("receipt") instanceof JsonObject receipt) {
            String result = receipt.get("result").getAsString();
            return ARRIVED.contains(result) ? null : "result: " + result + " (expected: acknowledged or sent)";
        }
        return null;
    }
}
