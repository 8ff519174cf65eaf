// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;

/** Finds the gateways that have the key {@code compatibleWith}. It is easily forgotten after an upgrade. */
record HeldFormats(ApiClient api) {

    private static final String KEY = "compatibleWith";

    /** Adds the key to each gateway of the overview that has it. Only an admin may read settings. */
    void addTo(JsonObject overview) throws IOException {
        // A refused request would be recorded in the audit log.
        if (!new JsonPrimitive("admin")
                .equals(api.send("GET", "/self", null).body().get("role"))) {
            return;
        }
        for (JsonElement each : overview.getAsJsonArray("gateways")) {
            JsonObject gateway = each.getAsJsonObject();
            if (!gateway.get("state").getAsString().equals("unreached")) {
                addToGateway(gateway);
            }
        }
    }

    private void addToGateway(JsonObject gateway) throws IOException {
        String path =
                "/settings?gateway=" + ApiClient.encode(gateway.get("name").getAsString());
        if (api.send("GET", path, null).body().get("items") instanceof JsonArray settings) {
            settings.asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(setting -> setting.get("key").getAsString().equals(KEY))
                    .map(setting -> setting.get("value").getAsString())
                    .filter(value -> !value.equals("none"))
                    .forEach(value -> gateway.addProperty(KEY, value));
        }
    }
}
