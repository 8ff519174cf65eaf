// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty that finishes the deletion of tenants, one at a time. It stores no progress: the next holder begins again, and finds
 * only the rows that are left. The scheduler's thread owns the state.
 */
public final class TenantSweep implements Duties.Duty {
    public static final String DUTY = "tenants";

    private static final Logger LOG = LoggerFactory.getLogger(TenantSweep.class);
    private static final long RETRY_MILLIS = 1_000;

    private final Partitions partitions;
    private final String node;
    private final Tenants tenants;
    private final Function<Tenant, CompletionStage<Void>> prepare;
    private final Scheduler scheduler;
    private final Executor owner;
    private final LogThrottle log;

    /** Null unless this node holds the duty. */
    private volatile @Nullable BooleanSupplier sure;

    private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

    public TenantSweep(
            Partitions partitions,
            String node,
            Tenants tenants,
            Function<Tenant, CompletionStage<Void>> prepare,
            Scheduler scheduler) {
        this.partitions = partitions;
        this.node = node;
        this.tenants = tenants;
        this.prepare = prepare;
        this.scheduler = scheduler;
        this.owner = task -> scheduler.after(0, task);
        this.log = LogThrottle.everyTenSeconds(partitions.root().meta().host()::nanos);
    }

    @Override
    public void begin(BooleanSupplier isSure) {
        sure = isSure;
        changed();
    }

    /** Any thread. */
    public void changed() {
        if (sure != null) {
            owner.execute(this::look);
        }
    }

    @Override
    public CompletionStage<Void> end() {
        sure = null;
        return Stages.start(() -> work, owner);
    }

    private void look() {
        if (sure != null && work.isDone()) {
            tenants.all().stream()
                    .filter(entry -> entry.state() == TenantEntry.State.DELETING)
                    .findFirst()
                    .ifPresent(entry -> {
                        work = delete(entry)
                                .handleAsync((done, fault) -> ended(entry.tenant(), fault), owner)
                                .toCompletableFuture();
                    });
        }
    }

    private @Nullable Void ended(Tenant tenant, @Nullable Throwable fault) {
        if (fault == null) {
            LOG.info("tenant={} is deleted; its topics stay in RocketMQ", tenant);
        } else if (sure != null && log.isDue()) {
            LOG.warn("tenant={} is not deleted yet: {}", tenant, GatewayException.plainText(fault));
        }
        scheduler.after(fault == null ? 0 : RETRY_MILLIS, this::look);
        return null;
    }

    /** Rows move only to partitions with higher numbers, so none is missed. */
    private CompletionStage<Boolean> delete(TenantEntry entry) {
        Tenant tenant = entry.tenant();
        return CompletableFuture.completedStage(tenant)
                .thenCompose(prepare)
                .exceptionally(
                        fault -> { // it cannot succeed after the first page
                            LOG.warn(
                                    "tenant={} its queues are removed without their gateways: {}",
                                    tenant,
                                    GatewayException.plainText(fault));
                            return null;
                        })
                .thenCompose(done -> partitions.inTurn(
                        partition -> remove(partition, tenant).thenCompose(none -> afterPartition(partition))))
                .thenCompose(done -> tenants.replace(tenant, entry, null));
    }

    /** Only the root refuses a deleted tenant. For the others, each gateway must know of the deletion, or admit no client. */
    private CompletionStage<PartitionClient> afterPartition(PartitionClient partition) {
        return partition.number() == Homes.ROOT && partitions.size() > 1
                ? partition.meta().host().delay(AccessFeed.CONFIRMED_FOR).thenApply(over -> partition)
                : CompletableFuture.completedStage(partition);
    }

    private CompletionStage<Void> remove(PartitionClient partition, Tenant tenant) {
        CompletableFuture<Void> removed = new CompletableFuture<>();
        removePage(partition, tenant, Result.Remaining.ALL, removed);
        return removed;
    }

    private void removePage(
            PartitionClient partition, Tenant tenant, Result.Remaining from, CompletableFuture<Void> removed) {
        BooleanSupplier holds = sure;
        if (holds == null || !holds.getAsBoolean()) {
            removed.completeExceptionally(
                    new GatewayException(GatewayException.Category.RETRY, "the duty may have moved"));
            return;
        }
        CompletionStage<Outcome> _ = partition
                .meta()
                .done(new Command.RemoveTenant(node, tenant, from))
                .whenCompleteAsync(
                        (outcome, fault) -> {
                            if (fault != null) {
                                removed.completeExceptionally(fault);
                            } else if (outcome.result() instanceof Result.Remaining next) {
                                removePage(partition, tenant, next, removed);
                            } else {
                                removed.complete(null);
                            }
                        },
                        owner);
    }
}
