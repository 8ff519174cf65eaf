// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.AuditEntry;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operators.SignedIn;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Credentials;
import org.apache.rocketmq.mqtt.api.http.Problem;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Response;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.api.signin.ProviderSignIn;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Signs people in, and records that in the audit log. The routes that set the cookie have one level, because a browser
 * sends it only to the folder of that request.
 */
public record SignInResource(People people, AuditLog audit) {

    private static final String SIGN_IN = "POST /api/v1/sign-in";

    /** @param consoleUrl null without a provider */
    record Ways(boolean hasPasswords, @Nullable String consoleUrl) {}

    /** Has the first two properties, or the last two. */
    record Proof(
            @Nullable String name,
            @Nullable String password,
            @Nullable String attempt,
            @Nullable String answer) {}

    record PasswordChange(
            @Nullable String password, @Nullable String newPassword) {}

    record Shown(
            String name,
            Role role,
            Caller.@Nullable Via via,
            Instant expiresAt,
            @Nullable String token,
            @Nullable String tenant) {}

    public List<Route> routes() {
        return List.of(
                Route.open("GET", "/sign-in", request -> CompletableFuture.completedStage(ways())),
                Route.open("POST", "/sign-in", this::signIn),
                Route.open("GET", "/sign-in/provider", request -> provider().begin(request.flag("again", false))),
                Route.open("POST", "/sign-in/provider/logout", this::logout),
                Route.put("/password", Role.VIEWER, this::changePassword).openTo(Route.Audience.PEOPLE));
    }

    private Ways ways() {
        return new Ways(
                people.operators().all().anyMatch(each -> each.getValue().via() == Caller.Via.PASSWORD),
                people.provider().map(each -> each.consoleUrl().toString()).orElse(null));
    }

    private ProviderSignIn provider() {
        return people.provider()
                .orElseThrow(
                        () -> ApiException.conflict("this gateway has no provider (expected: the key oidcIssuer)"));
    }

    private CompletionStage<Response> signIn(Request request) {
        Proof proof = request.body(Proof.class);
        boolean isSecure = request.flag("secure", false);
        return CompletableFuture.completedStage(proof)
                .thenCompose(given -> check(given, request.address()))
                .whenComplete((done, fault) -> {
                    if (fault == null) {
                        audit.add(
                                AuditEntry.Kind.ACCESS,
                                done.caller(),
                                request.address(),
                                SIGN_IN,
                                200,
                                request.query("reason"));
                    } else {
                        refused(proof.name, request.address(), Problem.of(fault));
                    }
                })
                .thenApply(done -> answer(request, done, isSecure));
    }

    private CompletionStage<SignedIn> check(Proof proof, String address) {
        return proof.attempt == null && proof.answer == null
                ? people.passwords().signIn(required("name", proof.name), required("password", proof.password), address)
                : provider().finish(required("attempt", proof.attempt), required("answer", proof.answer));
    }

    /** An unknown name may be a password in the wrong field. Requests above the limit must not fill the log. */
    private void refused(@Nullable String name, String address, Problem problem) {
        if (name != null && problem.status() == 401 && people.operators().get(name) != null) {
            audit.addWrongPassword(name, address, SIGN_IN, problem.status());
        } else {
            audit.add(AuditEntry.Kind.ACCESS, null, address, SIGN_IN, problem.status(), problem.detail());
        }
    }

    private CompletionStage<Response> changePassword(Request request) {
        if (request.caller().via() != Caller.Via.PASSWORD) {
            throw ApiException.conflict(
                    request.caller().name() + " has no password here (expected: a sign-in by password)");
        }
        PasswordChange wanted = request.body(PasswordChange.class);
        boolean isSecure = request.flag("secure", false);
        return people.passwords()
                .change(
                        request.caller().name(),
                        required("password", wanted.password),
                        required("newPassword", wanted.newPassword),
                        request.address())
                .thenApply(done -> answer(request, done, isSecure));
    }

    /** The console gets only a cookie, which scripts cannot read. A form of another site gets none. */
    private static Response answer(Request request, SignedIn done, boolean isSecure) {
        boolean isConsole = Credentials.isFromConsole(request.header());
        Caller person = done.caller();
        return Response.json(
                        200,
                        new Shown(
                                Tenant.local(person.name()),
                                person.role(),
                                person.via(),
                                done.expiresAt(),
                                isConsole ? null : done.token(),
                                person.tenantName()))
                .with(isConsole ? Map.of("Set-Cookie", Credentials.cookie(done.token(), isSecure)) : Map.of());
    }

    private CompletionStage<Map<String, String>> logout(Request request) {
        return provider()
                .logout(new String(request.body(), StandardCharsets.UTF_8))
                .thenApply(ended -> {
                    ended.forEach(person -> audit.add(
                            AuditEntry.Kind.ACCESS,
                            person,
                            request.address(),
                            SIGN_IN + "/provider/logout",
                            200,
                            request.query("reason")));
                    return Map.of();
                });
    }

    private static String required(String name, @Nullable String value) {
        if (value == null) {
            throw ApiException.invalid(name, "missing", "a text");
        }
        return value;
    }
}
