// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.http.TypedLogins;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Sets the quotas of users, and shows their use and refusals. */
public record QuotaResource(Quotas quotas, TypedLogins logins) {
    /** In a request. */
    private static final long UNLIMITED = -1;

    /** Within a tenant, this stands for the whole tenant in place of a user. */
    private static final String WHOLE_TENANT = "$tenant";

    record QuotaRequest(@Nullable Long limit) {}

    /** @param used null for the limit of every user, and if the kind is not counted */
    record Quota(
            String user,
            String kind,
            @Nullable Long used,
            @Nullable Long limit,
            boolean isOwn) {}

    record QuotaPage(List<Quota> items, @Nullable String next) {}

    record QuotaRefusal(Instant at, String user, String kind, long limit, String client, long count) {}

    record QuotaRefusalPage(List<QuotaRefusal> items) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/quotas", Role.VIEWER, this::list),
                Route.get("/quotas/refusals", Role.VIEWER, this::refusals),
                Route.put("/quotas/{user}/{kind}", Role.OPERATOR, request -> set(request, limitIn(request)))
                        .withAuditedBody(),
                Route.delete("/quotas/{user}/{kind}", Role.OPERATOR, request -> set(request, null)));
    }

    /** @param user qualified */
    private static String accountOf(String user) {
        Tenant tenant = Tenant.of(user);
        return !tenant.isDefault() && Tenant.local(user).equals(WHOLE_TENANT) ? tenant.prefix() : user;
    }

    private static String shown(String account, Scope scope) {
        return !scope.isCluster() && Quotas.isTenant(account) ? WHOLE_TENANT : account;
    }

    private CompletionStage<QuotaPage> list(Request request) {
        String user = request.query("user");
        String after = request.query("after");
        Scope scope = request.scope();
        return (user == null
                        ? quotas.listOf(scope.tenant(), after, request.limit())
                        : quotas.list(accountOf(user), after, request.limit()))
                .thenApply(page -> new QuotaPage(
                        page.uses().stream()
                                .filter(use -> scope.has(use.user())
                                        || (user != null && use.user().equals(accountOf(user))))
                                .map(use -> view(use, scope))
                                .toList(),
                        page.next()));
    }

    private static Quota view(Quotas.Use use, Scope scope) {
        return new Quota(
                shown(use.user(), scope),
                use.kind().tag(),
                Tenant.local(use.user()).equals(Quotas.EVERY_USER) ? null : use.used(),
                use.limit() == Quotas.UNLIMITED ? null : use.limit(),
                use.isOwn());
    }

    private CompletionStage<QuotaRefusalPage> refusals(Request request) {
        String user = request.query("user");
        int most = request.limit();
        Scope scope = request.scope();
        return quotas.refusals()
                .thenApply(all -> new QuotaRefusalPage(all.stream()
                        .filter(each -> user == null || accountOf(user).equals(each.user()))
                        .filter(each -> scope.isCluster()
                                || Quotas.tenantOf(each.user()).equals(scope.tenant()))
                        .limit(most)
                        .map(each -> view(each, scope))
                        .toList()));
    }

    private static QuotaRefusal view(Quotas.Refused last, Scope scope) {
        return new QuotaRefusal(
                Instant.ofEpochMilli(last.atMillis()),
                shown(last.user(), scope),
                last.kind().tag(),
                last.limit(),
                last.client(),
                last.count());
    }

    static long limitIn(Request request) {
        Long limit = request.body(QuotaRequest.class).limit();
        if (limit == null || limit < UNLIMITED) {
            throw ApiException.invalid(
                    "limit", limit == null ? "missing" : limit.toString(), "0 or more, or -1 for unlimited");
        }
        return limit == UNLIMITED ? Quotas.UNLIMITED : limit;
    }

    static QuotaKind kindIn(Request request) {
        String tag = request.path("kind");
        String all = Stream.of(QuotaKind.values()).map(QuotaKind::tag).collect(Collectors.joining(", "));
        return Request.constant(QuotaKind.values(), tag)
                .orElseThrow(() -> ApiException.invalid("kind", tag, "one of " + all));
    }

    private CompletionStage<Quota> set(Request request, @Nullable Long limit) {
        String user = accountOf(request.path("user"));
        QuotaKind kind = kindIn(request);
        if (user.isEmpty() || MqttText.fault(user) != null) {
            throw ApiException.invalid("user", PlainText.of(user, '?'), "a user name, * for every user, or $anonymous");
        }
        Caller caller = request.caller();
        if (Quotas.isTenant(user)
                && !(caller.role() == Role.ADMIN && caller.tenant().isDefault())) {
            throw ApiException.forbidden("user: the whole tenant (expected: an admin of the whole cluster)");
        }
        return refuseLogin(user, kind)
                .thenCompose(checked -> quotas.set(user, kind, limit))
                .thenCompose(done -> quotas.list(user, null, QuotaKind.values().length))
                .thenApply(page -> page.uses().stream()
                        .filter(use -> use.kind() == kind)
                        .map(use -> view(use, request.scope()))
                        .findAny()
                        .orElseGet(() -> new Quota(shown(user, request.scope()), kind.tag(), null, null, false)));
    }

    /** A limit that is stored under the name of a login can still be removed. */
    private CompletionStage<Void> refuseLogin(String user, QuotaKind kind) {
        if (!logins.isLogin(user)) {
            return CompletableFuture.completedStage(null);
        }
        return quotas.list(user, null, QuotaKind.values().length).thenAccept(page -> {
            if (page.uses().stream().noneMatch(use -> use.kind() == kind && use.isOwn())) {
                logins.refuse("user", user);
            }
        });
    }
}
