// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;

/** Adds to the description of a client what is wrong with it, and what recently happened to it. */
record RecentEvents(ApiClient api) {

    private static final int SHOWN = 6;
    private static final List<String> EVENTS =
            List.of("at", "kind", "address", "reason", "otherAddress", "count", "detail", "gateway");
    private static final List<String> DENIALS = List.of("at", "action", "topic", "count", "rule");

    /** @param path of the client */
    void print(String path, Printer printer) throws IOException {
        printer.findings(api.send("GET", path + "/diagnosis", null).body().get("items"));
        JsonObject answer =
                api.send("GET", path + "/events?limit=" + SHOWN, null).body();
        if (answer.get("items") instanceof JsonArray events && !events.isEmpty()) {
            printer.section("latest events", events, EVENTS);
        }
        printDenials(answer, printer);
    }

    /** @param answer with the events of a client */
    static void printDenials(JsonObject answer, Printer printer) {
        if (answer.get("denials") instanceof JsonArray denials && !denials.isEmpty()) {
            printer.section("denied by rules", denials, DENIALS);
        }
    }
}
