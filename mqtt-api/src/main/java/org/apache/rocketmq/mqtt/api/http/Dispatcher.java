// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.AuditEntry.Kind;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.api.http.Router.Match;
import org.jspecify.annotations.Nullable;

/**
 * Checks who sends a request, and passes it to its route. Records changes and refused requests. Handlers run on the
 * threads of the API, and so does the conversion of their results to JSON.
 */
public final class Dispatcher {

    private static final Set<String> NOT_DESCRIBED = Set.of("reason", "correlationData");

    private static final int MAX_AUDITED_BYTES = 4 * AuditLog.MAX_TEXT;

    private final Router router;
    private final Tokens tokens;
    private final AuditLog audit;
    private final Executor threads;

    public Dispatcher(List<Route> routes, Tokens tokens, AuditLog audit, Executor threads) {
        this.router = new Router(routes);
        this.tokens = tokens;
        this.audit = audit;
        this.threads = threads;
    }

    /** Whether the headers contain a valid token. */
    @Nullable
    Caller caller(HttpHeaders headers) {
        String token = Credentials.tokenOf(headers::get);
        return token == null ? null : tokens.find(token);
    }

    /** The answer to a request without a valid token. */
    Response refuse(String method, String uri, String address) {
        audit.add(Kind.ACCESS, null, address, method + " " + pathOf(uri), Code.UNAUTHORIZED.status, null);
        return Response.of(
                Problem.of(Code.UNAUTHORIZED, "token: missing or not valid (expected: Authorization: Bearer TOKEN)"));
    }

    private static String pathOf(String uri) {
        return uri.split("\\?", 2)[0];
    }

    /** A request as it was received. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(String method, String uri, HttpHeaders headers, byte[] body, Caller caller, String address) {

        /** The reason has its own place in the audit log, and the content of a message has none. */
        String described() {
            String[] parts = uri.split("\\?", 2);
            String query = parts.length < 2
                    ? ""
                    : Stream.of(parts[1].split("&", -1))
                            .filter(each -> !NOT_DESCRIBED.contains(each.split("=", 2)[0]))
                            .collect(Collectors.joining("&"));
            return method + " " + parts[0] + (query.isEmpty() ? "" : "?" + query);
        }

        /** @throws ApiException if headers with this name have different values */
        @Nullable
        String header(String name) {
            List<String> values = headers.getAll(name);
            if (values.stream().distinct().count() > 1) {
                throw ApiException.invalid(name, values.size() + " headers", "one");
            }
            return values.isEmpty() ? null : values.get(0);
        }
    }

    /** @param answer called once, by any thread */
    void dispatch(FullHttpRequest http, Caller caller, String address, Consumer<Response> answer) {
        byte[] body = ByteBufUtil.getBytes(http.content());
        Call call = new Call(http.method().name(), http.uri(), http.headers(), body, caller, address);
        try {
            threads.execute(() -> answer(call, answer));
        } catch (RejectedExecutionException e) {
            answer.accept(Response.of(Problem.of(e)));
        }
    }

    private void answer(Call call, Consumer<Response> answer) {
        Match match;
        try {
            match = router.find(call.method, pathOf(call.uri));
        } catch (ApiException e) {
            Response problem = Response.of(Problem.of(e));
            Response refusal =
                    e.allowed().isEmpty() ? problem : problem.with(Map.of("Allow", String.join(", ", e.allowed())));
            finish(call, Kind.ACCESS, call.described(), refusal, answer);
            return;
        }
        int audited = match.route().isBodyAudited() ? Math.min(call.body.length, MAX_AUDITED_BYTES) : 0;
        String body = new String(call.body, 0, audited, StandardCharsets.UTF_8);
        String action = (call.described() + " " + body).strip();
        CompletableFuture<Void> unused = CompletableFuture.completedFuture(match)
                .thenCompose(found -> handle(call, found))
                .handleAsync(
                        (result, fault) -> fault == null ? Response.of(result) : Response.of(Problem.of(fault)),
                        threads)
                .exceptionally(fault -> Response.of(Problem.of(fault)))
                .thenAccept(response -> finish(call, kindOf(match.route(), response), action, response, answer));
    }

    private static CompletionStage<?> handle(Call call, Match match) {
        Route route = match.route();
        if (!call.caller.role().includes(route.role())) {
            throw new ApiException(
                    Code.FORBIDDEN,
                    "role: " + call.caller.role().text() + " (expected: "
                            + route.role().text() + ")");
        }
        Map<String, List<String>> query = Request.parse("query", call.uri, UriText::parameters, "text");
        match.check(query);
        return route.handler()
                .handle(new Request(call.caller, call.address, match.values(), query, call::header, call.body));
    }

    private static Kind kindOf(Route route, Response response) {
        if (route.role() == Role.VIEWER || response.status() == Code.FORBIDDEN.status) {
            return Kind.ACCESS;
        }
        return route.role() == Role.PUBLISHER ? Kind.PUBLISH : Kind.CHANGE;
    }

    private void finish(Call call, Kind kind, String action, Response response, Consumer<Response> answer) {
        if (!call.method.equals("GET") || response.status() == Code.FORBIDDEN.status) {
            audit.add(kind, call.caller, call.address, action, response.status(), reasonOf(call.uri));
        }
        answer.accept(response);
    }

    private static @Nullable String reasonOf(String uri) {
        try {
            List<String> reasons = UriText.parameters(uri).getOrDefault("reason", List.of());
            return reasons.isEmpty() ? null : String.join("; ", reasons);
        } catch (IllegalArgumentException | ApiException e) {
            return null; // the answer names the mistake in the query
        }
    }
}
