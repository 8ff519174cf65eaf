// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.AccessBarrier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.TypedLogins;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** The rules in the metadata. They are one text, because their order decides. */
public record StoredRuleResource(
        AccessSource source,
        AccessStore store,
        AccessBarrier barrier,
        RulePreviews previews,
        TypedLogins logins,
        GatewayCalls calls) {
    private static final int MAX_BYTES = 3 << 20;
    /** The rules of all tenants share the memory of a gateway. */
    private static final int MAX_BYTES_OF_TENANT = 64 << 10;

    private static final int MAX_WARNINGS = 100;

    record NewRules(@Nullable String text, @Nullable Long revision) {}

    record StoredRules(
            @Nullable String text,
            long revision,
            long rules,
            List<String> warnings,
            boolean allowsOtherwise,
            @Nullable List<Unreached> unreached) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/rules/stored", Role.VIEWER, this::get),
                Route.post("/rules/preview", Role.ADMIN, this::preview),
                Route.put("/rules/stored", Role.ADMIN, this::put).withAuditedBody());
    }

    /** Each tenant has its own row. */
    private static String nameOf(Request request) {
        return request.scope().tenant().qualify(AccessStore.RULES);
    }

    private CompletionStage<Row> read(Request request) {
        return store.find(AccessStore.RULES, List.of(nameOf(request)))
                .thenApply(rows -> rows.isEmpty() ? new Row(nameOf(request), "", Edit.ABSENT) : rows.get(0));
    }

    private CompletionStage<StoredRules> get(Request request) {
        Tenant tenant = request.scope().tenant();
        return read(request)
                .thenApply(row -> describe(request, source.textOfRules(tenant, row.value()), row.revision(), null));
    }

    /** The warnings include those about the file, whose rules a stored one can hide. */
    private StoredRules describe(
            Request request, @Nullable String text, long revision, @Nullable List<Unreached> unreached) {
        AccessSource.Rules used = source.rules(request.scope().tenant());
        return new StoredRules(
                text,
                revision,
                used.items().stream().filter(AccessSource.Rule::isStored).count(),
                used.items().stream()
                        .filter(rule -> rule.warning() != null)
                        .limit(MAX_WARNINGS)
                        .map(rule -> used.placeOf(rule) + ": " + rule.warning())
                        .toList(),
                used.allowsOtherwise(),
                unreached);
    }

    private CompletionStage<?> preview(Request request) {
        String text = checked(request.body(NewRules.class).text, request);
        return previews.of(request.scope(), text);
    }

    private static int maxBytes(Request request) {
        return request.scope().isCluster() ? MAX_BYTES : MAX_BYTES_OF_TENANT;
    }

    private CompletionStage<Boolean> write(Request request, Edit edit, String text) {
        Tenant tenant = request.scope().tenant();
        boolean mayBePartial = text.contains("partial")
                || source.rules(tenant).items().stream()
                        .anyMatch(rule -> rule.text().contains("partial"));
        return read(request).thenCompose(old -> {
            CompletionStage<?> kept = edit.accepts(old) && edit.changes(old)
                    ? new FormerRules(store, tenant, 2 * maxBytes(request))
                            .add(old.value(), calls.host().millis(), mayBePartial)
                    : CompletableFuture.completedStage(null);
            return kept.thenCompose(done -> store.write(AccessStore.RULES, List.of(edit)));
        });
    }

    private CompletionStage<StoredRules> put(Request request) {
        NewRules wanted = request.body(NewRules.class);
        String text = checked(wanted.text, request);
        if (wanted.revision != null && wanted.revision < 0) {
            throw ApiException.invalid("revision", wanted.revision, "that of GET /rules/stored");
        }
        String value = StoredRuleText.marked(text);
        Edit edit = new Edit(nameOf(request), value, Objects.requireNonNullElse(wanted.revision, Edit.ANY));
        CompletionStage<Row> written = write(request, edit, value)
                .thenCompose(isDone -> read(request).thenApply(row -> {
                    // The caller must not get the revision of a text that it has not seen.
                    if (!isDone || !row.value().equals(value)) {
                        throw ApiException.conflict("revision: the rules were changed meanwhile (expected: "
                                + row.revision() + "; read them again)");
                    }
                    return row;
                }));
        return barrier.after(written)
                .thenCombine(written, (unreached, row) -> describe(request, null, row.revision(), unreached));
    }

    private String checked(@Nullable String text, Request request) {
        int most = maxBytes(request);
        AccessSource.Rules used = source.rules();
        if (used.kind().equals("plugin")) {
            throw ApiException.conflict(used.name() + " decides instead of rules (expected: no aclClass)");
        }
        if (text == null || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw ApiException.invalid(
                    "text", text == null ? "missing" : "not Unicode", "rules, or an empty text for none");
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > most) {
            throw new ApiException(
                    ApiException.Code.TOO_LARGE, "text: " + bytes + " bytes (expected: at most " + most + ")");
        }
        try {
            source.checkRules(text);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ApiException.Code.INVALID_REQUEST, String.valueOf(e.getMessage()), e);
        }
        logins.refuseInRules(request.scope().tenant(), text);
        return text;
    }
}
