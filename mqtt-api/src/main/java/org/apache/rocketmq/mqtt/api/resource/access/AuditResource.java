// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.AuditEntry;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** The audit logs of all gateways, as one list. */
public final class AuditResource {

    private final Tenants tenants;
    private final Operation<Question, Entries> find;

    /**
     * Null stands for any.
     *
     * @param text part of the action or the reason, in lower case
     * @param before position of the last entry of the former page
     * @param sinceMillis hides the entries of a deleted tenant with the same name
     */
    record Question(
            int most,
            AuditEntry.@Nullable Kind kind,
            @Nullable String who,
            @Nullable String text,
            @Nullable String before,
            @Nullable String tenant,
            long sinceMillis) {

        List<AuditEntry> select(Stream<AuditEntry> entries) {
            return entries.filter(this::matches)
                    .sorted(Comparator.comparing(AuditEntry::at)
                            .thenComparing(AuditEntry::gateway)
                            .reversed())
                    .dropWhile(entry -> before != null && entry.position().compareTo(before) >= 0)
                    .limit(most)
                    .toList();
        }

        private boolean matches(AuditEntry entry) {
            return entry.at().toEpochMilli() >= sinceMillis
                    && (tenant == null || tenant.equals(entry.tenant()))
                    && (kind == null || kind == entry.kind())
                    && (who == null || who.equals(tenant == null ? entry.who() : Tenant.local(entry.who())))
                    && (text == null
                            || (entry.action() + " " + Objects.requireNonNullElse(entry.reason(), ""))
                                    .toLowerCase(Locale.ROOT)
                                    .contains(text));
        }
    }

    record Entries(List<AuditEntry> entries) {}

    record AuditPage(List<AuditEntry> items, @Nullable String next, List<Unreached> unreached) {}

    public AuditResource(AuditLog log, Tenants tenants, GatewayCalls calls) {
        this.tenants = tenants;
        find = calls.defineSync(
                "audit", Question.class, Entries.class, question -> new Entries(question.select(log.all().stream())));
    }

    public List<Route> routes() {
        return List.of(Route.get("/audit", Role.ADMIN, this::list));
    }

    private CompletionStage<AuditPage> list(Request request) {
        int limit = request.limit();
        TenantEntry tenant = tenants.find(request.scope().tenant());
        String text = request.query("text");
        Question question = new Question(
                limit + 1,
                kind(request.query("kind")),
                request.query("who"),
                text == null ? null : text.toLowerCase(Locale.ROOT),
                request.query("after"),
                request.scope().name(),
                tenant == null ? 0 : tenant.createdAtMillis());
        return find.askAll(question).thenApply(answers -> {
            List<AuditEntry> found = question.select(answers.answers().stream().flatMap(part -> part.entries.stream()));
            return found.size() > limit
                    ? new AuditPage(
                            found.subList(0, limit), found.get(limit - 1).position(), answers.unreached())
                    : new AuditPage(found, null, answers.unreached());
        });
    }

    private static AuditEntry.@Nullable Kind kind(@Nullable String text) {
        return text == null
                ? null
                : Request.constant(AuditEntry.Kind.values(), text)
                        .orElseThrow(() -> ApiException.invalidText("kind", text, "change, publish or access"));
    }
}
