// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.cluster.AccessBarrier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls.NoDetails;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Tokens of the API. Changes go to the metadata; the list also has the tokens in the files of all gateways. */
public final class AccessResource {

    private static final int MAX_OF_TENANT = 100;

    private final Host host;
    private final Tokens tokens;
    private final AccessBarrier barrier;
    private final Operation<NoDetails, TokenPage> ofFile;

    /** @param source metadata or file */
    record ListedToken(String name, Role role, @Nullable Instant expiresAt, String source) {}

    record ShownToken(String name, Role role, @Nullable Instant expiresAt) {}

    record TokenPage(List<ListedToken> items) {}

    record TokenRequest(@Nullable String role, @Nullable Instant expiresAt) {}

    /** @param token the secret, which is not kept */
    record NewToken(String name, Role role, @Nullable Instant expiresAt, String token, List<Unreached> unreached) {}

    record Deleted(String name, boolean existed, List<Unreached> unreached) {}

    public AccessResource(Tokens tokens, AccessBarrier barrier, GatewayCalls calls) {
        host = calls.host();
        this.tokens = tokens;
        this.barrier = barrier;
        ofFile = calls.defineSync(
                "tokens.ofFile",
                NoDetails.class,
                TokenPage.class,
                request -> new TokenPage(listed(tokens.ofFile()).toList()));
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/tokens", Role.ADMIN, request -> page(request.scope())),
                Route.put("/tokens/{name}", Role.ADMIN, this::create).withAuditedBody(),
                Route.delete("/tokens/{name}", Role.ADMIN, this::delete));
    }

    private Stream<ListedToken> listed(Collection<Token> some) {
        return some.stream()
                .map(token -> new ListedToken(
                        token.name(),
                        token.role(),
                        token.expiresAt(),
                        tokens.isStored(token.name()) ? "metadata" : "file"));
    }

    private CompletionStage<TokenPage> page(Scope scope) {
        return ofFile.askOthers(new NoDetails())
                .thenApply(answers -> new TokenPage(Stream.concat(listed(tokens.all()), inEffect(answers))
                        .filter(token -> scope.has(token.name))
                        .distinct()
                        .sorted(Comparator.comparing(ListedToken::name))
                        .toList()));
    }

    private Stream<ListedToken> inEffect(Operation.Answers<TokenPage> files) {
        return files.answers().stream()
                .flatMap(page -> page.items.stream())
                .filter(token -> !tokens.isStored(token.name));
    }

    private CompletionStage<NewToken> create(Request request) {
        String wantedName = request.path("name");
        if (tokens.isReserved(Tenant.local(wantedName))) {
            throw ApiException.invalid(
                    "name", wantedName, "another one: the audit log has it for the gateway's own token");
        }
        requireRoom("tokens", wantedName, tokens.all().stream().map(Token::name), request.scope());
        TokenRequest wanted = request.body(TokenRequest.class);
        Role role = role(wanted.role());
        Request.requireFuture("expiresAt", wanted.expiresAt(), host);
        String secret = Token.newSecret();
        Token token = Request.parse(
                "token", wantedName, name -> new Token(name, role, Token.hashOf(secret), wanted.expiresAt()), "a name");
        return barrier.after(tokens.store(token))
                .thenApply(unreached -> new NewToken(token.name(), role, token.expiresAt(), secret, unreached));
    }

    /** Each gateway keeps all tokens and operators in memory, so a tenant must not use up their room. */
    static void requireRoom(String kind, String added, Stream<String> names, Scope scope) {
        if (!scope.isCluster()
                && names.filter(name -> scope.has(name) && !name.equals(added)).count() >= MAX_OF_TENANT) {
            throw ApiException.conflict(kind + ": " + MAX_OF_TENANT + " (expected: fewer in a tenant)");
        }
    }

    static Role role(@Nullable String text) {
        return Request.constant(Role.values(), text)
                .orElseThrow(() -> ApiException.invalid(
                        "role", text == null ? "missing" : text, "viewer, publisher, operator or admin"));
    }

    private CompletionStage<Deleted> delete(Request request) {
        String name = request.path("name");
        boolean usesFile = request.flag("useFile", false);
        return tokens.feed().catchUp().thenCompose(done -> {
            if (usesFile) {
                require(tokens.isStored(name), "token: " + name, "one that was created or deleted through the API");
                return deleted(name, true, tokens.forget(name));
            }
            if (tokens.all().stream().anyMatch(token -> token.name().equals(name))) {
                // A tenant's tokens are in no file, so no revocation needs to be stored.
                return deleted(name, true, Tenant.of(name).isDefault() ? tokens.revoke(name) : tokens.forget(name));
            }
            return ofFile.askOthers(new NoDetails()).thenCompose(answers -> {
                boolean existed = inEffect(answers).anyMatch(token -> token.name.equals(name));
                boolean mayExist = Tenant.of(name).isDefault() && !tokens.isStored(name) && !answers.hasAllLiving();
                require(existed || mayExist, "token: " + name, "the name of one in /tokens");
                return deleted(name, existed, tokens.revoke(name));
            });
        });
    }

    private CompletionStage<Deleted> deleted(String name, boolean existed, CompletionStage<?> write) {
        return barrier.after(write).thenApply(unreached -> new Deleted(name, existed, unreached));
    }

    static void require(boolean isFound, String what, String expected) {
        if (!isFound) {
            throw ApiException.notFound(what + " (expected: " + expected + ")");
        }
    }
}
