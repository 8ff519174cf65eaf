// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import com.google.gson.JsonParseException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Lets admins manage the accounts of people. */
public final class OperatorResource {

    /** Sign-ins wait for the same thread, and most of its queue stays theirs. */
    private static final int MAX_HASHING_TENANTS = 8;

    private final Operators operators;
    private final Passwords passwords;

    /** The tenants with a password that is being hashed or stored. Guarded by this. */
    private final Set<Tenant> hashing = new HashSet<>();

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
        Scope scope = request.scope();
        requireRoom(name, scope);
        Wanted wanted = request.body(Wanted.class);
        if (wanted.role == null && wanted.password == null) {
            throw ApiException.invalid("body", "no change", "role, password or both");
        }
        Role role = wanted.role == null ? null : AccessResource.role(wanted.role);
        String password = wanted.password;
        if (password == null) {
            return save(name, role, null, scope);
        }
        beginHashing(scope);
        return CompletableFuture.completedStage(password)
                .thenCompose(passwords::hash)
                .thenCompose(hash -> save(name, role, hash, scope))
                .whenComplete((saved, fault) -> endHashing(scope));
    }

    private void requireRoom(String name, Scope scope) {
        AccessResource.requireRoom("operators", name, operators.all().map(Map.Entry::getKey), scope);
    }

    private synchronized void beginHashing(Scope scope) {
        if (!scope.isCluster() && (hashing.size() >= MAX_HASHING_TENANTS || !hashing.add(scope.tenant()))) {
            throw new ApiException(
                    Code.TOO_MANY_REQUESTS, "password: another one is being stored (expected: one at a time)");
        }
    }

    private synchronized void endHashing(Scope scope) {
        hashing.remove(scope.tenant());
    }

    private CompletionStage<Shown> save(String name, @Nullable Role role, @Nullable String hash, Scope scope) {
        return change(name, present -> {
            if (present == null) {
                if (role == null || hash == null) {
                    throw ApiException.invalid(
                            role == null ? "role" : "password",
                            "missing",
                            "one, because " + name + " is a new operator");
                }
                requireRoom(name, scope); // another gateway may have filled it during the hashing
                return new Operator(role, Caller.Via.PASSWORD, hash);
            }
            if (present.via() == Caller.Via.PROVIDER) {
                throw ApiException.conflict(name + " signs in through the provider (expected: a change there)");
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
            throw ApiException.notFound("operator: " + name + " (expected: the name of one in /operators)");
        }
        return account;
    }
}
