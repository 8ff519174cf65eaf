// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request. Immutable. */
final class Router {

    static final String BASE = "/api/v1";

    private final List<Route> routes;

    /** @param values of the parameters in the path */
    record Match(Route route, Map<String, String> values) {

        /**
         * A parameter of the path may be in the query instead, or have the same value there.
         *
         * @throws ApiException if the route does not know a query parameter, which is often a misspelled one
         */
        void check(Map<String, List<String>> query) {
            List<String> known = new ArrayList<>(route.parameters());
            values.forEach((name, value) -> {
                if (value.equals(Request.IN_QUERY) || List.of(value).equals(query.get(name))) {
                    known.add(name);
                }
            });
            for (String name : query.keySet()) {
                if (!known.contains(name)) {
                    throw ApiException.invalid(
                            "parameter",
                            JsonMistake.shortened(name),
                            known.isEmpty() ? "none" : String.join(", ", known));
                }
            }
        }
    }

    Router(List<Route> routes) {
        this.routes = List.copyOf(routes);
    }

    /** Whether the request needs no token. */
    boolean isOpen(String method, String rawPath) {
        return routes.stream()
                .anyMatch(route -> route.audience() == Route.Audience.ALL
                        && route.method().equals(method)
                        && rawPath.equals(BASE + route.path()));
    }

    /** @param rawPath as received: an encoded slash belongs to a value */
    Match find(String method, String rawPath) {
        Set<String> methods = new TreeSet<>();
        if (rawPath.startsWith(BASE + "/")) {
            String[] segments = segments(rawPath.substring(BASE.length()));
            Match best = null;
            for (Route route : routes) {
                Map<String, String> values = match(route.path().split("/", -1), segments);
                if (values != null && !route.method().equals(method)) {
                    methods.add(route.method());
                } else if (values != null && (best == null || values.size() < best.values.size())) {
                    best = new Match(route, values); // a literal path is preferred to a parameter
                }
            }
            if (best != null) {
                return best;
            }
        }
        if (methods.isEmpty()) {
            throw ApiException.notFound(
                    "path: " + rawPath + " (expected: a path that " + BASE + "/openapi.json lists)");
        }
        throw ApiException.wrongMethod(method, List.copyOf(methods));
    }

    private static String[] segments(String rawPath) {
        String[] segments = rawPath.split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            segments[i] = Request.parse("path", segments[i], UriText::segment, "percent-encoded text");
        }
        return segments;
    }

    private static @Nullable Map<String, String> match(String[] template, String[] segments) {
        if (template.length != segments.length) {
            return null;
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < template.length; i++) {
            if (template[i].startsWith("{")) {
                values.put(template[i].substring(1, template[i].length() - 1), segments[i]);
            } else if (!template[i].equals(segments[i])) {
                return null;
            }
        }
        return values;
    }
}
