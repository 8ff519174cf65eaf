// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/**
 * Programs for the REST API of an earlier build find their routes, parameters, status codes and properties in the
 * OpenAPI document. Other tests compare this document with the routes and their answers.
 */
final class FormerApiTest {

    private static final String DOCUMENT = "/org/apache/rocketmq/mqtt/api/openapi.json";
    private static final Set<String> FOR_READERS = Set.of("description", "summary", "example", "examples", "tags");

    @Test
    void routesAndTheirFormatsAreKept() throws IOException {
        FormerList.assertKept("api.txt", offered());
    }

    static Collection<String> offered() throws IOException {
        try (InputStream file = Objects.requireNonNull(Contract.class.getResourceAsStream(DOCUMENT))) {
            JsonObject document = JsonParser.parseString(new String(file.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject();
            Set<String> lines = new TreeSet<>();
            add("", document.get("paths"), lines);
            add("", document.get("components"), lines);
            return lines;
        }
    }

    /** Adds one line for each value, with the names that lead to it. */
    private static void add(String path, JsonElement json, Set<String> lines) {
        if (json.isJsonObject()) {
            if (path.matches(".* responses \\d+ ")) {
                lines.add(path.strip());
            } // also if it has only a description
            json.getAsJsonObject().asMap().forEach((name, value) -> {
                if (path.endsWith(" properties ") || !FOR_READERS.contains(name)) {
                    add(path + name + " ", value, lines);
                }
            });
        } else if (json.isJsonArray()) {
            for (JsonElement item : json.getAsJsonArray()) {
                JsonElement name = item.isJsonObject() ? item.getAsJsonObject().get("name") : null;
                add(name == null ? path : path + name.getAsString() + " ", item, lines);
            }
        } else {
            lines.add(path + json);
        }
    }
}
