// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.NameKind;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.jspecify.annotations.Nullable;

/** The OpenAPI document, a resource of this module. It also declares which query parameters each route knows, and which routes are open to tenants. */
public final class Contract {

    private static final String DOCUMENT = "/org/apache/rocketmq/mqtt/api/openapi.json";

    private static final JsonObject ATTENTION = part("x-attention");

    private Contract() {}

    public static Route route() {
        return Route.get(
                "/openapi.json",
                Role.VIEWER,
                request -> CompletableFuture.completedStage(new Response(200, "application/json", document())));
    }

    public static byte[] document() {
        try (InputStream in = Objects.requireNonNull(Contract.class.getResourceAsStream(DOCUMENT))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The number from which on a client needs attention. The web console reads it from the document, too. */
    public static long attention(String name) {
        return ATTENTION.get(name).getAsLong();
    }

    private static JsonObject part(String name) {
        return JsonParser.parseString(new String(document(), StandardCharsets.UTF_8))
                .getAsJsonObject()
                .getAsJsonObject(name);
    }

    /** Adds the query parameters that the document lists. @throws IllegalStateException if it lacks a route */
    public static List<Route> withParameters(List<Route> routes) {
        JsonObject paths = part("paths");
        return routes.stream()
                .map(route ->
                        route.withParameters(parameters(operation(paths, route)), tenantNames(operation(paths, route))))
                .toList();
    }

    /** Null unless the operation is open to tenants. */
    private static @Nullable Map<String, NameKind> tenantNames(JsonObject operation) {
        if (!(operation.get("x-tenant") instanceof JsonObject declared)) {
            return null;
        }
        Map<String, NameKind> names = new HashMap<>();
        declared.asMap()
                .forEach((name, kind) ->
                        names.put(name, NameKind.valueOf(kind.getAsString().toUpperCase(Locale.ROOT))));
        return Map.copyOf(names);
    }

    private static JsonObject operation(JsonObject paths, Route route) {
        if (paths.get(route.path()) instanceof JsonObject path
                && path.get(route.method().toLowerCase(Locale.ROOT)) instanceof JsonObject operation) {
            return operation;
        }
        throw new IllegalStateException(
                route.method() + " " + route.path() + ": not in openapi.json (expected: a description)");
    }

    /** Those that replace a parameter of the path are not among them: the router knows when they are valid. */
    private static List<String> parameters(JsonObject operation) {
        List<String> names = names(operation, "query");
        names.removeAll(names(operation, "path"));
        return names;
    }

    private static List<String> names(JsonObject operation, String place) {
        List<String> names = new ArrayList<>();
        if (operation.get("parameters") instanceof JsonArray parameters) {
            for (JsonElement each : parameters) {
                JsonObject parameter = each.getAsJsonObject();
                if (parameter.get("in").getAsString().equals(place)) {
                    names.add(parameter.get("name").getAsString());
                }
            }
        }
        return names;
    }
}
