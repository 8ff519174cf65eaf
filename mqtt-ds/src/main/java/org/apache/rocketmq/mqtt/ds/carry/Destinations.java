// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.jspecify.annotations.Nullable;

/** Chooses the brokers that get copies, and tells when these are safe there. Owned by the scheduler's thread; ends with its pass. */
final class Destinations {
    /** From 85 % on, a broker deletes messages of any age. Copies must not bring it there. */
    static final int FULLEST_PERCENT = 75;

    private static final long DISK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Cluster cluster;
    private final Executor owner;
    private final Supplier<List<Broker>> writable;
    private @Nullable CompletionStage<List<Broker>> withRoom;
    private long askedAtNanos;

    /** @param writable leaves out the brokers that an operator drains */
    Destinations(Cluster cluster, Executor owner, Supplier<List<Broker>> writable) {
        this.cluster = cluster;
        this.owner = owner;
        this.writable = writable;
    }

    /** The same for each run of a client, which saves light queues. Empty if all disks are too full. */
    CompletionStage<Optional<Broker>> of(ClientId client) {
        long now = cluster.host().nanos();
        if (withRoom == null || now - askedAtNanos >= DISK_CHECK_NANOS) {
            askedAtNanos = now;
            List<Broker> usable = writable.get().stream()
                    .filter(each ->
                            each.takesMessages() && each.answers() && each.delivers() && !each.hasReachedQuota())
                    .toList();
            withRoom = usable.isEmpty()
                    ? Stages.failed(GatewayException.Category.RETRY, "no broker takes messages for light queues")
                    : Stages.found(usable.stream().map(this::ifHasRoom).toList());
        }
        return withRoom.thenApplyAsync(
                all -> all.isEmpty()
                        ? Optional.empty()
                        : Optional.of(all.get(Math.floorMod(client.value().hashCode(), all.size()))),
                owner);
    }

    private CompletionStage<Optional<Broker>> ifHasRoom(Broker broker) {
        return cluster.calls()
                .admin()
                .usedShareOfDisk(broker)
                .thenApply(used -> 100 * used < FULLEST_PERCENT ? Optional.of(broker) : Optional.empty());
    }

    /** Completes when all that a broker has confirmed can be read, and survives a failover and a loss of power. */
    CompletionStage<Void> awaitSafe(Broker broker) {
        return cluster.calls()
                .markers()
                .indexedEnd(broker)
                .thenCompose(indexed -> cluster.safeEnds().requireSafe(broker));
    }
}
