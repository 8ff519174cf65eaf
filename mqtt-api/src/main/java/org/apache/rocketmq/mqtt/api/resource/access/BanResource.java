// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.access.Bans.Ban;
import org.apache.rocketmq.mqtt.api.access.Bans.Kind;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.http.TypedLogins;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Connection;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Search;
import org.jspecify.annotations.Nullable;

/** Bans clients, users and addresses, and disconnects them without their wills. */
public final class BanResource {

    private static final int PAGE = 1_000;

    /** Each gateway has all bans in memory. */
    private static final int MAX_LENGTH_IN_TENANT = 256;

    private final Host host;
    private final Bans bans;
    private final ClientDirectory directory;
    private final Supplier<ConnectedClients> clients;
    private final TypedLogins logins;
    private final Operation<Who, Enforced> enforce;
    private final Operation<Who, Presence> find;

    /** @param kind empty: disconnect no client */
    record Who(String kind, String who) {}

    record Enforced(int disconnected) {}

    record Presence(boolean isConnected) {}

    record BanRequest(@Nullable Instant until) {}

    /** @param until null: without an end */
    record ShownBan(String kind, String who, @Nullable Instant until) {}

    record BanPage(List<ShownBan> items) {}

    /** @param existed whether there was a ban before */
    record ChangedBan(
            String kind,
            String who,
            @Nullable Instant until,
            boolean existed,
            int disconnected,
            List<Unreached> unreached) {}

    public BanResource(
            Bans bans,
            ClientDirectory directory,
            Supplier<ConnectedClients> clients,
            TypedLogins logins,
            GatewayCalls calls) {
        host = calls.host();
        this.bans = bans;
        this.directory = directory;
        this.clients = clients;
        this.logins = logins;
        this.enforce = calls.define("bans.enforce", Who.class, Enforced.class, this::enforce);
        this.find = calls.define("bans.find", Who.class, Presence.class, this::findUser);
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/bans", Role.VIEWER, request -> bans.reload().thenApply(done -> page(request.scope()))),
                Route.put("/bans/{kind}/{who}", Role.OPERATOR, this::ban).withAuditedBody(),
                Route.delete("/bans/{kind}/{who}", Role.OPERATOR, this::unban));
    }

    private BanPage page(Scope scope) {
        return new BanPage(bans.current().entrySet().stream()
                .filter(each -> scope.has(each.getKey().who()))
                .map(each ->
                        new ShownBan(each.getKey().kind().text(), each.getKey().who(), instant(each.getValue())))
                .sorted(Comparator.comparing(ShownBan::kind).thenComparing(ShownBan::who))
                .toList());
    }

    private static @Nullable Instant instant(long until) {
        return until == Bans.NEVER ? null : Instant.ofEpochMilli(until);
    }

    private static Ban wanted(Request request) {
        String kind = request.path("kind");
        if (kind.equals(Kind.ADDRESS.text()) && !request.scope().isCluster()) {
            throw ApiException.forbidden("kind: address concerns the whole cluster (expected: client or user)");
        }
        Kind known = Request.constant(Kind.values(), kind)
                .orElseThrow(() -> ApiException.invalid("kind", kind, "client, user or address"));
        return Request.parse("who", request.path("who"), who -> new Ban(known, who), "a " + kind);
    }

    /** Fails for a ban that does not exist, and names the login of a tenant's user. */
    private CompletionStage<Boolean> exists(Ban ban) {
        return bans.read()
                .thenCompose(done -> bans.current().containsKey(ban)
                        ? CompletableFuture.completedStage(true)
                        : refuseLogin(ban).thenApply(checked -> false));
    }

    /** A token can give its client any user name, and a name that looks like a login must not protect from a ban. */
    private CompletionStage<Void> refuseLogin(Ban ban) {
        if (ban.kind() != Kind.USER || !logins.isLogin(ban.who())) {
            return CompletableFuture.completedStage(null);
        }
        return find.askLiving(new Who(ban.kind().text(), ban.who())).thenAccept(found -> {
            if (found.answers().stream().noneMatch(Presence::isConnected)) {
                logins.refuse("who", ban.who());
            }
        });
    }

    private CompletionStage<Presence> findUser(Who user) {
        return clients.get()
                .search(new Search(user.who, null), "", 1)
                .thenApply(found -> new Presence(!found.isEmpty()));
    }

    private CompletionStage<ChangedBan> ban(Request request) {
        Ban ban = wanted(request);
        if (ban.kind() == Kind.CLIENT) {
            Request.parse("who", ban.who(), ClientId::new, "a client id");
        }
        int length = Tenant.local(ban.who()).length();
        if (!request.scope().isCluster() && length > MAX_LENGTH_IN_TENANT) {
            throw ApiException.invalid("who", length + " characters", "at most " + MAX_LENGTH_IN_TENANT);
        }
        Instant until = request.body().length == 0
                ? null
                : request.body(BanRequest.class).until();
        Request.requireFuture("until", until, host);
        Who who = new Who(ban.kind().text(), ban.who());
        return exists(ban)
                .thenApply(existed -> {
                    AccessResource.requireRoom(
                            "bans", ban.key(), bans.current().keySet().stream().map(Ban::key), request.scope());
                    return existed;
                })
                .thenCompose(existed -> bans.put(ban, until == null ? Bans.NEVER : until.toEpochMilli())
                        .thenCompose(done -> enforce.askLiving(who))
                        .thenApply(answers -> new ChangedBan(
                                who.kind,
                                who.who,
                                until,
                                existed,
                                answers.answers().stream()
                                        .mapToInt(Enforced::disconnected)
                                        .sum(),
                                answers.unreached())));
    }

    private CompletionStage<ChangedBan> unban(Request request) {
        Ban ban = wanted(request);
        return exists(ban)
                .thenCompose(existed -> bans.delete(ban)
                        .thenCompose(done -> enforce.askLiving(new Who("", "")))
                        .thenApply(answers ->
                                new ChangedBan(ban.kind().text(), ban.who(), null, existed, 0, answers.unreached())));
    }

    /** Reads the changed bans first, so that a disconnected client cannot connect again. */
    private CompletionStage<Enforced> enforce(Who banned) {
        return bans.read()
                .thenCompose(done -> switch (banned.kind) {
                    case "client" -> {
                        ClientId client = new ClientId(banned.who);
                        yield addServiceConnections(client, null, new ArrayList<>(List.of(client)));
                    }
                    case "user" -> search(new Search(banned.who, null));
                    case "address" -> search(new Search(null, banned.who));
                    default -> CompletableFuture.completedStage(List.<ClientId>of());
                })
                .thenApply(found -> new Enforced((int) found.stream()
                        .filter(client -> clients.get().disconnect(client, false))
                        .count()));
    }

    /** A range read of the metadata costs less than a search through all connections of this gateway. */
    private CompletionStage<List<ClientId>> addServiceConnections(
            ClientId service, @Nullable String after, List<ClientId> found) {
        var selection =
                new ClientDirectory.Selection(ServiceIds.prefixOf(service), ClientDirectory.State.CONNECTED, null);
        return directory
                .list(selection, after, PAGE)
                .thenCompose(page -> clients.get()
                        .find(page.entries().stream()
                                .map(ClientDirectory.Entry::client)
                                .toList())
                        .thenCompose(local -> {
                            local.stream()
                                    .filter(each -> isOf(service, each))
                                    .forEach(each -> found.add(each.client()));
                            return page.next() == null
                                    ? CompletableFuture.completedStage(found)
                                    : addServiceConnections(service, page.next(), found);
                        }));
    }

    private static boolean isOf(ClientId service, Connection connection) {
        return connection.protocol().startsWith("AMQP") && service.equals(ServiceIds.serviceOf(connection.client()));
    }

    private CompletionStage<List<ClientId>> search(Search search) {
        return clients.get()
                .search(search, "", Integer.MAX_VALUE)
                .thenApply(found -> found.stream().map(Connection::client).toList());
    }
}
