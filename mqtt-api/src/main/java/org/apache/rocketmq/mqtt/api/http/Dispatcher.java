// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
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
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.api.http.Router.Match;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Checks who sends a request, and passes it to its route. Records changes and refused requests. Handlers run on the
 * threads of the API, and so does the conversion of their results to JSON.
 */
public final class Dispatcher {

    private static final Set<String> NOT_DESCRIBED = Set.of("reason", "correlationData");

    /** Keeps unknown callers from using up the memory for bodies. */
    private static final int MAX_BODY_OF_STRANGERS = 16 << 10;

    private final Router router;
    private final Callers callers;
    private final Scopes scopes;
    private final TypedLogins logins;
    private final AuditLog audit;
    private final Executor threads;

    public Dispatcher(
            List<Route> routes, Tokens tokens, Operators operators, Tenants tenants, AuditLog audit, Executor threads) {
        this.scopes = new Scopes(tenants);
        this.logins = new TypedLogins(tenants);
        this.router = new Router(routes);
        this.callers = new Callers(tokens, operators);
        this.audit = audit;
        this.threads = threads;
    }

    /** Decides before the body is read. Returns null if the request may go on. */
    @Nullable
    Response refusal(HttpRequest head, String address) {
        boolean isSmall = !HttpUtil.isTransferEncodingChunked(head)
                && HttpUtil.getContentLength(head, 0L) <= MAX_BODY_OF_STRANGERS;
        if (isOpen(head)) {
            return isSmall
                    ? null
                    : Response.of(Problem.of(
                            Code.TOO_LARGE,
                            "body: too large or of unknown length (expected: a Content-Length of at most "
                                    + MAX_BODY_OF_STRANGERS + ")"));
        }
        boolean isAhead = callers.isAhead(head.headers()); // first, because the copy may catch up meanwhile
        if (callers.find(head.headers()) != null || (isAhead && isSmall)) {
            return null;
        }
        return isAhead
                ? Response.of(Problem.of(Code.UNAVAILABLE, "the sign-in is not known yet (expected: try again)"))
                : refuse(head.method().name(), head.uri(), head.headers(), address);
    }

    /** A stranger cannot name a tenant. */
    Tenant tenantOf(HttpRequest head) {
        Caller caller = scopes.tenants().all().isEmpty() ? null : callers.find(head.headers());
        return caller == null ? Tenant.DEFAULT : Scopes.wanted(caller, queryOf(head.uri()));
    }

    private boolean isOpen(HttpRequest request) {
        return router.isOpen(request.method().name(), pathOf(request.uri()));
    }

    private Response refuse(String method, String uri, HttpHeaders headers, String address) {
        Problem problem = callers.problem(headers);
        audit.add(Kind.ACCESS, null, address, method + " " + pathOf(uri), problem.status(), null);
        return Response.of(problem);
    }

    private static String pathOf(String uri) {
        return uri.split("\\?", 2)[0];
    }

    /** A request as it was received. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(
            String method,
            String uri,
            HttpHeaders headers,
            byte[] body,
            @Nullable Caller caller,
            String address) {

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
            return Request.single(name, headers.getAll(name), "headers");
        }
    }

    /** @param answer called once, by any thread */
    void dispatch(FullHttpRequest http, String address, Consumer<Response> answer) {
        byte[] body = ByteBufUtil.getBytes(http.content());
        Call call = new Call(http.method().name(), http.uri(), http.headers(), body, null, address);
        if (isOpen(http)) {
            execute(call, answer);
        } else if (callers.isAhead(call.headers)) {
            CompletionStage<Void> _ = callers.catchUp()
                    .thenRun(() -> identify(call, answer))
                    .exceptionally(fault -> {
                        answer.accept(Response.of(Problem.of(fault)));
                        return null;
                    });
        } else {
            identify(call, answer);
        }
    }

    /** The token may have ended since the headers were read. */
    private void identify(Call call, Consumer<Response> answer) {
        Caller caller = callers.find(call.headers);
        if (caller == null) {
            answer.accept(refuse(call.method, call.uri, call.headers, call.address));
        } else {
            execute(new Call(call.method, call.uri, call.headers, call.body, caller, call.address), answer);
        }
    }

    private void execute(Call call, Consumer<Response> answer) {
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
        String body = match.route().auditedBody().apply(call.body);
        String action = (call.described() + " " + body).strip();
        CompletableFuture<Void> _ = CompletableFuture.completedFuture(match)
                .thenCompose(found -> handle(call, found))
                .exceptionally(fault -> Response.of(Problem.of(fault)))
                .thenAccept(response -> finish(call, kindOf(match.route(), response), action, response, answer));
    }

    private CompletionStage<Response> handle(Call call, Match match) {
        Route route = match.route();
        if (call.caller != null && !route.allows(call.caller)) {
            throw ApiException.forbidden("role: " + call.caller.role().text() + " (expected: "
                    + route.role().text() + ")");
        }
        Map<String, List<String>> query = Request.parse("query", call.uri, UriText::parameters, "text");
        Request local = new Request(call.caller, call.address, match.values(), query, call::header, call.body);
        Scope scope = scopes.of(route, local);
        match.check(query);
        Request qualified = scope.enter(local);
        logins.refuseIn(route, qualified);
        return CompletableFuture.completedFuture(qualified)
                .thenCompose(request -> route.handler().handle(request))
                .handleAsync(
                        (result, fault) ->
                                scope.leave(fault == null ? Response.of(result) : Response.of(Problem.of(fault))),
                        threads);
    }

    private static Kind kindOf(Route route, Response response) {
        if (route.role() == Role.VIEWER || response.status() == Code.FORBIDDEN.status) {
            return Kind.ACCESS;
        }
        return route.role() == Role.PUBLISHER ? Kind.PUBLISH : Kind.CHANGE;
    }

    private void finish(Call call, Kind kind, String action, Response response, Consumer<Response> answer) {
        if (call.caller != null && (!call.method.equals("GET") || response.status() == Code.FORBIDDEN.status)) {
            Map<String, List<String>> query = queryOf(call.uri);
            List<String> reasons = query.getOrDefault("reason", List.of());
            audit.add(
                    kind,
                    call.caller,
                    Scopes.wanted(call.caller, query),
                    call.address,
                    action,
                    response.status(),
                    reasons.isEmpty() ? null : String.join("; ", reasons));
        }
        answer.accept(response);
    }

    private static Map<String, List<String>> queryOf(String uri) {
        try {
            return UriText.parameters(uri);
        } catch (IllegalArgumentException | ApiException e) {
            return Map.of(); // the answer names the mistake in the query
        }
    }
}
