// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import com.google.gson.JsonParseException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Operator;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.apache.rocketmq.mqtt.api.http.Json;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.signin.Passwords;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.jspecify.annotations.Nullable;

/** Lets admins manage the accounts of people. */
public final class OperatorResource {

    private final Operators operators;
    private final Passwords passwords;

    record Shown(
            String name,
            Role role,
            Caller.Via via,
            int signIns,
            @Nullable Instant lastSignInAt) {

        static Shown of(String name, Operator account) {
            long last = account.lastSignInMillis();
            return new Shown(
                    name,
                    account.role(),
                    account.via(),
                    account.signIns().size(),
                    last == 0 ? null : Instant.ofEpochMilli(last));
        }
    }

    record OperatorPage(List<Shown> items) {}

    record Removed(String name) {}

    /** Null keeps the present value. */
    record Wanted(@Nullable String role, @Nullable String password) {}

    public OperatorResource(People people) {
        operators = people.operators();
        passwords = people.passwords();
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                        "/operators",
                        Role.ADMIN,
                        request -> operators.catchUp().thenApply(done -> page(request.scope()))),
                Route.put("/operators/{name}", Role.ADMIN, this::save)
                        .withAuditedBody(OperatorResource::withoutPassword),
                Route.delete("/operators/{name}", Role.ADMIN, this::remove),
                Route.delete("/operators/{name}/sign-ins", Role.ADMIN, this::signOut));
    }

    private OperatorPage page(Scope scope) {
        return new OperatorPage(operators
                .all()
                .filter(each -> scope.has(each.getKey()))
                .map(each -> Shown.of(each.getKey(), each.getValue()))
                .toList());
    }

    private static String withoutPassword(byte[] body) {
        try {
            Wanted wanted = Json.read(body, Wanted.class);
            return new String(
                    Json.write(new Wanted(wanted.role, wanted.password == null ? null : "***")),
                    StandardCharsets.UTF_8);
        } catch (JsonParseException e) {
            return ""; // the answer names the mistake
        }
    }

    private static String nameOf(Request request) {
        String name = request.path("name");
        if (!Operator.isName(name)) {
            throw ApiException.invalidText("name", name, Operator.VALID_NAME);
        }
        return name;
    }

    private CompletionStage<Shown> save(Request request) {
        String name = nameOf(request);
        AccessResource.requireRoom("operators", name, operators.all().map(Map.Entry::getKey), request.scope());
        Wanted wanted = request.body(Wanted.class);
        if (wanted.role == null && wanted.password == null) {
            throw ApiException.invalid("body", "no change", "role, password or both");
        }
        Role role = wanted.role == null ? null : AccessResource.role(wanted.role);
        return wanted.password == null
                ? save(name, role, null)
                : passwords.hash(wanted.password).thenCompose(hash -> save(name, role, hash));
    }

    private CompletionStage<Shown> save(String name, @Nullable Role role, @Nullable String hash) {
        return change(name, present -> {
            if (present == null) {
                if (role == null || hash == null) {
                    throw ApiException.invalid(
                            role == null ? "role" : "password",
                            "missing",
                            "one, because " + name + " is a new operator");
                }
                return new Operator(role, Caller.Via.PASSWORD, hash);
            }
            if (present.via() == Caller.Via.PROVIDER) {
                throw new ApiException(
                        Code.CONFLICT, name + " signs in through the provider (expected: a change there)");
            }
            Operator next = role == null ? present : present.withRole(role);
            return hash == null ? next : next.withPassword(hash);
        });
    }

    private CompletionStage<Shown> signOut(Request request) {
        String name = nameOf(request);
        return change(name, present -> existing(name, present).without(each -> true));
    }

    private CompletionStage<Shown> change(String name, Operators.Change change) {
        return operators.change(name, change).thenApply(next -> Shown.of(name, next.orElseThrow()));
    }

    private CompletionStage<Removed> remove(Request request) {
        String name = nameOf(request);
        return operators
                .catchUp()
                .thenApply(done -> existing(name, operators.get(name)))
                .thenCompose(found -> operators.change(name, present -> null))
                .thenApply(done -> new Removed(name));
    }

    private static Operator existing(String name, @Nullable Operator account) {
        if (account == null) {
            throw new ApiException(Code.NOT_FOUND, "operator: " + name + " (expected: the name of one in /operators)");
        }
        return account;
    }
}
