// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Sets the quotas of users, and shows their use and refusals. */
public record QuotaResource(Quotas quotas) {
    /** In a request. */
    private static final long UNLIMITED = -1;

    /** In place of a user, if the limit of the tenant has refused. */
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

    private CompletionStage<QuotaPage> list(Request request) {
        String user = request.query("user");
        String after = request.query("after");
        Scope scope = request.scope();
        return (user == null
                        ? quotas.listOf(scope.tenant(), after, request.limit())
                        : quotas.list(user, after, request.limit()))
                .thenApply(page -> new QuotaPage(
                        page.uses().stream()
                                .filter(use -> scope.has(use.user()))
                                .map(QuotaResource::view)
                                .toList(),
                        page.next()));
    }

    private static Quota view(Quotas.Use use) {
        return new Quota(
                use.user(),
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
                        .filter(each -> user == null || user.equals(each.user()))
                        .filter(each -> scope.isCluster()
                                || Quotas.tenantOf(each.user()).equals(scope.tenant()))
                        .limit(most)
                        .map(each -> view(each, scope))
                        .toList()));
    }

    private static QuotaRefusal view(Quotas.Refused last, Scope scope) {
        return new QuotaRefusal(
                Instant.ofEpochMilli(last.atMillis()),
                !scope.isCluster() && Quotas.isTenant(last.user()) ? WHOLE_TENANT : last.user(),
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
        String user = request.path("user");
        QuotaKind kind = kindIn(request);
        if (user.isEmpty() || MqttText.fault(user) != null) {
            throw ApiException.invalid("user", PlainText.of(user, '?'), "a user name, * for every user, or $anonymous");
        }
        return quotas.set(user, kind, limit)
                .thenCompose(done -> quotas.list(user, null, QuotaKind.values().length))
                .thenApply(page -> page.uses().stream()
                        .filter(use -> use.kind() == kind)
                        .map(QuotaResource::view)
                        .findAny()
                        .orElseGet(() -> new Quota(user, kind.tag(), null, null, false)));
    }
}
