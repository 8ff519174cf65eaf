// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps quotas in the metadata, with at most one command or query for each call. Safe for any thread. */
public record MetaQuotas(MetaOperations meta, MetaNodes nodes) implements Quotas {
    private static final Logger LOG = LoggerFactory.getLogger(MetaQuotas.class);

    @Override
    public boolean isCounted(QuotaKind kind) {
        return nodes.counts(kind);
    }

    @Override
    public boolean isCounted(QuotaKind kind, @Nullable ClientId client) {
        return isCounted(kind)
                || (client != null && client.value().contains(Tenant.MARK) && nodes.commonPartitions() == 1);
    }

    @Override
    public CompletionStage<Void> reserve(QuotaKind kind, String thing, ClientId client) {
        return isCounted(kind, client)
                ? send(new Command.Reserve(kind, thing, client, false))
                : CompletableFuture.completedStage(null);
    }

    @Override
    public void adopt(QuotaKind kind, String thing, ClientId client) {
        tell(kind, client, new Command.Reserve(kind, thing, client, true));
    }

    @Override
    public void replayEnded(String filter, ClientId client) {
        tell(QuotaKind.REPLAYS, client, new Command.EndReplay(filter, client));
    }

    private void tell(QuotaKind kind, ClientId client, Command command) {
        if (isCounted(kind, client)) {
            CompletionStage<Void> _ = send(command).exceptionally(fault -> {
                LOG.debug("{} failed; the next connection of the client corrects the count", command, fault);
                return null;
            });
        }
    }

    private CompletionStage<Void> send(Command command) {
        return meta.done(command).thenAccept(outcome -> {});
    }

    @Override
    public CompletionStage<Void> set(String user, QuotaKind kind, @Nullable Long limit) {
        return send(new Command.SetQuota(user, kind, limit));
    }

    @Override
    public CompletionStage<Quotas.Page> list(@Nullable String user, @Nullable String after, int most) {
        return list(new Query.ListQuotas(user, after, most));
    }

    @Override
    public CompletionStage<Quotas.Page> listOf(Tenant tenant, @Nullable String after, int most) {
        return list(new Query.ListQuotas(null, after, most, tenant));
    }

    @Override
    public CompletionStage<List<Long>> share(List<Demand> demands) {
        return meta.done(new Command.ShareRates(nodes.self(), demands))
                .thenApply(outcome -> ((Result.Shares) outcome.result()).shares());
    }

    private CompletionStage<Quotas.Page> list(Query.ListQuotas query) {
        String after = query.after();
        if (after != null && (after.length() % 2 != 0 || !after.matches("[0-9a-f]+"))) {
            return Stages.failed(
                    GatewayException.Category.REFUSED, "after: not a page (expected: next of the page before)");
        }
        return meta.ask(query).thenApply(answer -> ((Answer.QuotaPage) answer).page());
    }

    @Override
    public CompletionStage<List<Quotas.Refused>> refusals() {
        return meta.ask(new Query.QuotaRefusals()).thenApply(answer -> ((Answer.QuotaRefusals) answer).refusals());
    }
}
