// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shortens answers for people. */
final class Summary {

    private Summary() {}

    static JsonObject of(JsonObject overview) {
        JsonObject summary = overview.deepCopy();
        summary.remove("unreached");
        summary.getAsJsonArray("gateways")
                .forEach(each -> List.of("reason", "brokerProblems", "metadataProblems", "warnings")
                        .forEach(each.getAsJsonObject()::remove));
        summary.add("problems", merged(summary.getAsJsonArray("problems")));
        return summary;
    }

    /** With the memory of the gateways in megabytes. */
    static JsonObject ofCluster(JsonObject cluster) {
        JsonObject summary = cluster.deepCopy();
        for (JsonElement gateway : summary.getAsJsonArray("gateways")) {
            gateway.getAsJsonObject()
                    .asMap()
                    .replaceAll((name, value) -> name.endsWith("Bytes")
                            ? new JsonPrimitive(Math.round(value.getAsDouble() / (1 << 20)) + " MB")
                            : value);
        }
        return summary;
    }

    /** Whether a bridge that was just saved works. */
    static String ofBridge(JsonObject forward) {
        JsonObject bridge = forward.getAsJsonObject("bridge");
        String saved = "the bridge " + forward.get("name").getAsString() + " is saved";
        boolean isConnected =
                bridge.has("state") && bridge.get("state").getAsString().equals("connected");
        JsonElement cause =
                isConnected || !bridge.has("lastFailure") ? forward.get("problem") : bridge.get("lastFailure");
        return saved
                + (isConnected ? " and connected" : ", but NOT CONNECTED, and keeps trying")
                + (cause == null ? "" : ": " + cause.getAsString());
    }

    /** All gateways report the same problem of a broker. */
    private static JsonArray merged(JsonArray problems) {
        Map<String, JsonObject> byText = new LinkedHashMap<>();
        for (JsonElement each : problems) {
            JsonObject problem = each.getAsJsonObject();
            List.of("kind", "broker", "cause").forEach(problem::remove); // the text has them
            JsonObject first = byText.putIfAbsent(problem.get("text").getAsString(), problem);
            if (first != null && first.has("gateway") && problem.has("gateway")) {
                first.addProperty(
                        "gateway",
                        first.get("gateway").getAsString() + ", "
                                + problem.get("gateway").getAsString());
            }
        }
        JsonArray merged = new JsonArray();
        byText.values().forEach(merged::add);
        return merged;
    }
}
