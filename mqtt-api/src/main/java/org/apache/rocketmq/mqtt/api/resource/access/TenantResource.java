// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.AccessBarrier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.FileLogins;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry.State;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Creates, limits, suspends and deletes tenants. */
public record TenantResource(
        Tenants tenants,
        Quotas quotas,
        AccessSource source,
        AccessFeed feed,
        AccessBarrier barrier,
        GatewayCalls calls) {
    private static final int MAX_TENANTS = 10_000;
    private static final int MAX_SERVER_NAMES = 20;
    private static final int MAX_SERVER_NAME = 253;
    private static final String LABEL = "[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?";
    private static final Pattern SERVER_NAME = Pattern.compile("(?![0-9.]+$)" + LABEL + "(\\." + LABEL + ")*");

    /**
     * @param serverNames null: as before
     * @param adoptTopics whether a new tenant may have a namespace that was in use before
     */
    record Wanted(
            @Nullable List<@Nullable String> serverNames,
            @Nullable Boolean adoptTopics) {}

    /**
     * @param unreached only after a change
     * @param quotas only of a single tenant
     * @param assignedUsers the same, and only for admins
     */
    record Shown(
            String name,
            String state,
            Instant createdAt,
            List<String> serverNames,
            @Nullable List<Unreached> unreached,
            @Nullable List<Use> quotas,
            @Nullable List<String> assignedUsers) {
        static Shown of(TenantEntry entry, @Nullable List<Unreached> unreached) {
            return new Shown(
                    entry.tenant().name(),
                    entry.state().name().toLowerCase(Locale.ROOT),
                    Instant.ofEpochMilli(entry.createdAtMillis()),
                    entry.serverNames(),
                    unreached,
                    null,
                    null);
        }

        Shown with(List<Use> uses, @Nullable List<String> users) {
            return new Shown(name, state, createdAt, serverNames, unreached, uses, users);
        }
    }

    /** @param limit null: unlimited */
    record Use(String kind, long used, @Nullable Long limit) {
        static Use of(Quotas.Use use) {
            return new Use(use.kind().tag(), use.used(), use.limit() == Quotas.UNLIMITED ? null : use.limit());
        }
    }

    /** @param tenant default if the user belongs to none */
    record Assignment(String user, String tenant, List<Unreached> unreached) {}

    record TenantPage(List<Shown> items, @Nullable String next) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/tenants", Role.VIEWER, request -> feed.catchUp().thenApply(done -> page(request))),
                Route.get("/tenants/{name}", Role.VIEWER, this::show),
                Route.put("/tenants/{name}", Role.ADMIN, this::save).withAuditedBody(),
                Route.delete("/tenants/{name}", Role.ADMIN, request -> enter(State.DELETING, request)),
                Route.put("/tenants/{name}/suspension", Role.ADMIN, request -> enter(State.SUSPENDED, request)),
                Route.delete("/tenants/{name}/suspension", Role.ADMIN, request -> enter(State.ACTIVE, request)),
                Route.put("/tenants/{name}/quotas/{kind}", Role.ADMIN, this::limit)
                        .withAuditedBody(),
                Route.put("/tenants/{name}/users/{user}", Role.ADMIN, request -> assign(request, true)),
                Route.delete("/tenants/{name}/users/{user}", Role.ADMIN, request -> assign(request, false)));
    }

    private TenantPage page(Request request) {
        String after = request.query("after", "");
        int most = request.limit();
        List<Shown> found = tenants.all().stream()
                .filter(each -> each.tenant().name().compareTo(after) > 0)
                .limit(most + 1L)
                .map(each -> Shown.of(each, null))
                .toList();
        return found.size() > most
                ? new TenantPage(found.subList(0, most), found.get(most - 1).name)
                : new TenantPage(found, null);
    }

    private static Tenant tenantOf(Request request) {
        String name = request.path("name");
        if (Tenant.fault(name) != null) {
            throw ApiException.invalid("name: " + Tenant.fault(name));
        }
        Tenant tenant = new Tenant(name);
        if (!request.scope().has(tenant.qualify(""))) {
            throw ApiException.forbidden(
                    "tenant: not yours (expected: " + request.scope().tenant() + ")");
        }
        return tenant;
    }

    private static TenantEntry existing(Tenant tenant, @Nullable TenantEntry entry) {
        if (entry == null) {
            throw ApiException.notFound("tenant: " + tenant + " (expected: one of /tenants)");
        }
        return entry;
    }

    private CompletionStage<Shown> show(Request request) {
        Tenant tenant = tenantOf(request);
        boolean isAdmin = request.caller().role() == Role.ADMIN;
        return find(tenant)
                .thenCompose(entry -> quotas.list(tenant.prefix(), null, QuotaKind.values().length)
                        .thenApply(page -> Shown.of(entry, null)
                                .with(
                                        page.uses().stream().map(Use::of).toList(),
                                        isAdmin ? tenants.assignments().assignedTo(tenant) : null)));
    }

    private CompletionStage<TenantEntry> find(Tenant tenant) {
        return feed.catchUp().thenApply(done -> existing(tenant, tenants.find(tenant)));
    }

    private CompletionStage<Shown> limit(Request request) {
        QuotaKind kind = QuotaResource.kindIn(request);
        long limit = QuotaResource.limitIn(request);
        return find(tenantOf(request))
                .thenCompose(entry -> quotas.set(
                        kept(entry).tenant().prefix(), kind, kind.isRate() && limit == Quotas.UNLIMITED ? null : limit))
                .thenCompose(done -> show(request));
    }

    private CompletionStage<Assignment> assign(Request request, boolean isAdded) {
        Tenant tenant = tenantOf(request);
        String user = request.path("user");
        if (user.isEmpty() || user.length() > AccessStore.MAX_NAME_LENGTH || Tenant.faultOfLocal(user) != null) {
            throw ApiException.invalidText("user", user, "the name of a user outside the tenants");
        }
        Tenant next = isAdded ? tenant : Tenant.DEFAULT;
        return feed.catchUp().thenCompose(current -> {
            Tenant present = tenants.assignments().tenantOfUser(user); // null if its tenant was deleted
            if (isAdded) {
                var _ = kept(existing(tenant, tenants.find(tenant)));
            } else if (present != null && !present.equals(tenant)) {
                throw ApiException.notFound("user: " + user + " (expected: one that is assigned to " + tenant + ")");
            }
            return barrier.after(tenants.assignments().assign(user, next))
                    .thenApply(unreached -> new Assignment(user, next.toString(), unreached));
        });
    }

    private CompletionStage<Shown> save(Request request) {
        Tenant tenant = tenantOf(request);
        Wanted wanted = request.body().length == 0 ? new Wanted(null, null) : request.body(Wanted.class);
        List<String> names = wanted.serverNames == null ? null : serverNames(wanted.serverNames);
        if (tenants.find(tenant) == null) {
            requireUnusedLogins(tenant);
        }
        return feed.catchUp()
                .thenCompose(current -> tenants.find(tenant) != null || Boolean.TRUE.equals(wanted.adoptTopics)
                        ? CompletableFuture.<Void>completedStage(null)
                        : requireUnusedNamespace(tenant))
                .thenCompose(checked -> save(tenant, names));
    }

    /** With this tenant, the gateway would refuse its own files at the next start. */
    private void requireUnusedLogins(Tenant tenant) {
        FileLogins logins = new FileLogins(tenant::equals);
        AccessSource.Users users = source.users();
        try {
            logins.refuseInUsers("usersFile", users == null ? List.of() : users.names());
            source.rules().items().stream()
                    .filter(rule -> !rule.isStored())
                    .forEach(rule -> logins.refuseInRule("aclFile", rule.line(), rule.text()));
        } catch (IllegalArgumentException e) {
            throw ApiException.conflict(
                    "tenant " + tenant + ": take another name, or first remove this line: " + e.getMessage());
        }
    }

    /** The devices of a tenant reach all topics of its namespace. */
    private CompletionStage<Void> requireUnusedNamespace(Tenant tenant) {
        return tenants.namespaces().earlierUseOf(tenant).thenAccept(use -> {
            // A simultaneous request may have created the tenant, and its name would then count as used.
            if (use.isPresent() && tenants.find(tenant) == null) {
                throw ApiException.conflict("tenant " + tenant + ": " + use.get()
                        + ". Its devices would reach the topics and services of that namespace (expected: another name,"
                        + " or mqttctl tenants add " + tenant + " --adoptTopics)");
            }
        });
    }

    private CompletionStage<Shown> save(Tenant tenant, @Nullable List<String> names) {
        return change(tenant, present -> {
            if (present == null && tenants.all().size() >= MAX_TENANTS) {
                throw ApiException.conflict("tenants: " + MAX_TENANTS + " (expected: fewer)");
            }
            TenantEntry before = present == null
                    ? new TenantEntry(tenant, State.ACTIVE, calls.host().millis(), List.of())
                    : kept(present);
            if (names == null) {
                return before;
            }
            names.forEach(name -> requireFree(name, tenant));
            return new TenantEntry(tenant, before.state(), before.createdAtMillis(), names);
        });
    }

    private static List<String> serverNames(List<@Nullable String> given) {
        if (given.size() > MAX_SERVER_NAMES) {
            throw ApiException.invalid("serverNames", given.size() + " names", "at most " + MAX_SERVER_NAMES);
        }
        List<String> names = new ArrayList<>();
        for (String each : given) {
            String name = Objects.requireNonNullElse(each, "").toLowerCase(Locale.ROOT);
            if (name.length() > MAX_SERVER_NAME || !SERVER_NAME.matcher(name).matches()) {
                throw ApiException.invalidText(
                        "serverNames", name, "a DNS name without wildcards, such as acme.mqtt.example");
            }
            names.add(name);
        }
        return names.stream().distinct().toList();
    }

    private void requireFree(String serverName, Tenant tenant) {
        Tenant owner = tenants.ofServerName(serverName);
        if (owner != null && !owner.equals(tenant)) {
            throw ApiException.conflict(
                    "serverNames: " + serverName + " belongs to the tenant " + owner + " (expected: a free one)");
        }
    }

    private static TenantEntry kept(TenantEntry entry) {
        if (entry.state() == State.DELETING) {
            throw ApiException.conflict(
                    "the tenant " + entry.tenant() + " is being deleted (expected: wait until /tenants lacks it)");
        }
        return entry;
    }

    private CompletionStage<Shown> enter(State state, Request request) {
        Tenant tenant = tenantOf(request);
        return change(tenant, present -> {
            TenantEntry entry = existing(tenant, present);
            return entry.state() == state ? entry : kept(entry).with(state);
        });
    }

    /**
     * Starts over if another request has changed the tenant meanwhile.
     *
     * @param change makes the next state from the present one, which is null if there is none. May be called again
     */
    private CompletionStage<Shown> change(Tenant tenant, Function<@Nullable TenantEntry, TenantEntry> change) {
        return feed.catchUp().thenCompose(current -> {
            TenantEntry present = tenants.find(tenant);
            TenantEntry next = change.apply(present);
            CompletionStage<Boolean> written = tenants.replace(tenant, present, next);
            return written.thenCompose(isDone -> isDone
                    ? confirmServerNames(present == null ? List.of() : present.serverNames(), next)
                            .thenCompose(confirmed -> barrier.after(written))
                            .thenApply(unreached -> Shown.of(next, unreached))
                    : change(tenant, change));
        });
    }

    /** Two requests can both find a name free. The later write sees the earlier one, and is taken back. */
    private CompletionStage<?> confirmServerNames(List<String> before, TenantEntry written) {
        Tenant tenant = written.tenant();
        List<String> lost = written.serverNames().stream()
                .filter(name -> !before.contains(name) && isOfAnother(name, tenant))
                .toList();
        if (lost.isEmpty()) {
            return CompletableFuture.completedStage(written);
        }
        return change(tenant, present -> {
                    TenantEntry entry = existing(tenant, present);
                    List<String> names = before.stream()
                            .filter(name -> !isOfAnother(name, tenant))
                            .toList();
                    return new TenantEntry(tenant, entry.state(), entry.createdAtMillis(), names);
                })
                .thenRun(() -> {
                    throw ApiException.conflict(
                            "serverNames: " + lost.get(0) + " was claimed at the same time (expected: a free one)");
                });
    }

    private boolean isOfAnother(String serverName, Tenant tenant) {
        return tenants.all().stream()
                .anyMatch(each ->
                        !each.tenant().equals(tenant) && each.serverNames().contains(serverName));
    }
}
