// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.PrintStream;

/** Tells before a gateway is drained if its clients have no other one. */
record OtherGateways(ApiClient api) {

    /** @param drained name of the gateway */
    void warn(String drained, PrintStream messages) throws IOException {
        // without a list, the request to drain fails too and tells why
        if (api.send("GET", "/gateways", null).body().get("items") instanceof JsonArray gateways
                && !hasOther(gateways, drained)) {
            messages.println(
                    "mqttctl: no other gateway is ready, so the clients cannot connect until \"gateways resume "
                            + drained + "\"");
        }
    }

    private static boolean hasOther(JsonArray gateways, String drained) {
        return gateways.asList().stream()
                .map(JsonElement::getAsJsonObject)
                .anyMatch(each -> each.get("state").getAsString().equals("ready")
                        && !each.get("name").getAsString().equals(drained));
    }
}
