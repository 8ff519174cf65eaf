// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Limits in memory, on one page. Each is used once, and has refused once. */
final class FakeQuotas implements Quotas {
    private final Map<String, Use> uses = new ConcurrentSkipListMap<>();

    @Override
    public boolean isCounted(QuotaKind kind) {
        return false;
    }

    @Override
    public CompletionStage<Void> reserve(QuotaKind kind, String thing, ClientId client) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void adopt(QuotaKind kind, String thing, ClientId client) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void replayEnded(String filter, ClientId client) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<List<Long>> share(List<Demand> demands) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> set(String user, QuotaKind kind, @Nullable Long limit) {
        uses.compute(user + " " + kind, (key, before) -> limit == null ? null : new Use(user, kind, 1, limit, true));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Page> list(@Nullable String user, @Nullable String after, int most) {
        return page(each -> user == null || user.equals(each.user()));
    }

    @Override
    public CompletionStage<Page> listOf(Tenant tenant, @Nullable String after, int most) {
        return page(each -> tenant.isDefault() || Quotas.tenantOf(each.user()).equals(tenant));
    }

    private CompletionStage<Page> page(Predicate<Use> isWanted) {
        return CompletableFuture.completedStage(
                new Page(uses.values().stream().filter(isWanted).toList(), null));
    }

    @Override
    public CompletionStage<List<Refused>> refusals() {
        return CompletableFuture.completedStage(uses.values().stream()
                .map(each -> new Refused(
                        each.user(),
                        each.kind(),
                        each.limit(),
                        Quotas.tenantOf(each.user()).qualify("car"),
                        1,
                        1))
                .toList());
    }
}
