// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.Credentials;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;

/** Signs users of the web console in and out. The browser keeps the token, so any gateway can answer it. */
public final class SessionResource {

    private SessionResource() {}

    public static List<Route> routes() {
        return List.of(
                Route.put("/session", Role.VIEWER, request -> {
                    String token = Objects.requireNonNull(Credentials.tokenOf(request.header()));
                    return answer(request, Credentials.cookie(token, request.flag("secure", false)));
                }),
                Route.delete("/session", Role.VIEWER, request -> answer(request, Credentials.noCookie())));
    }

    private static CompletableFuture<Response> answer(Request request, String cookie) {
        return CompletableFuture.completedFuture(
                Response.json(200, AccessResource.self(request.caller())).with(Map.of("Set-Cookie", cookie)));
    }
}
