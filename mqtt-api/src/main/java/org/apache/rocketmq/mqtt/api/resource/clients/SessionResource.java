// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.Credentials;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.jspecify.annotations.Nullable;

/** Tells callers who they are, keeps a token in the cookie of the web console, and signs out. */
public final class SessionResource {

    private SessionResource() {}

    /** @param tenant null for a caller of the whole cluster */
    record Self(
            String name,
            Role role,
            Caller.@Nullable Via via,
            @Nullable String tenant) {
        static Self of(Caller caller) {
            return new Self(caller.name(), caller.role(), caller.via(), caller.tenantName());
        }
    }

    public static List<Route> routes(Operators operators) {
        return List.of(
                Route.get("/self", Role.VIEWER, request -> CompletableFuture.completedStage(Self.of(request.caller()))),
                Route.put(
                        "/session",
                        Role.VIEWER,
                        request -> CompletableFuture.completedStage(
                                answer(request, Credentials.cookie(secretOf(request), request.flag("secure", false))))),
                Route.delete("/session", Role.VIEWER, request -> signOut(request, operators))
                        .openTo(Route.Audience.PEOPLE));
    }

    private static CompletionStage<Response> signOut(Request request, Operators operators) {
        return operators.signOut(secretOf(request)).thenApply(done -> answer(request, Credentials.noCookie()));
    }

    private static String secretOf(Request request) {
        return Objects.requireNonNull(Credentials.tokenOf(request.header()));
    }

    private static Response answer(Request request, String cookie) {
        return Response.json(200, Self.of(request.caller())).with(Map.of("Set-Cookie", cookie));
    }
}
