// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.AbsentSession;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * Sends a claim to the partition that has the session, and moves the session to its {@linkplain Homes home} first if it can.
 * Any node may repeat the steps of a move, or continue them after a crash. See ADR 046. Safe for any thread.
 */
public final class SessionMover {

    /** Each further attempt follows a move by another node, or further partitions. */
    private static final int MAX_ATTEMPTS = 6;

    private final Partitions partitions;
    private final NodeLease lease;
    private final Meters.Counter moved;

    private final PartitionsInUse inUse;

    /** The newest connection of a client must win. */
    private final InOrder<ClientId> claims = new InOrder<>();

    public SessionMover(Partitions partitions, PartitionsInUse inUse, NodeLease lease, Meters meters) {
        this.partitions = partitions;
        this.inUse = inUse;
        this.lease = lease;
        this.moved = meters.counter("mqtt_meta_moved", "kind", "session");
    }

    /** The result is that of a single partition. */
    CompletionStage<Outcome> claim(ClientId client, Command claim, BooleanSupplier isWanted) {
        return partitions.size() == 1
                ? partitions.root().meta().send(claim, isWanted)
                : claims.run(client, () -> attempt(client, claim, isWanted, 1));
    }

    private CompletionStage<Outcome> attempt(ClientId client, Command claim, BooleanSupplier isWanted, int number) {
        // One partition may have the next run already, but its claims would be taken for lost.
        if (!lease.isHeld() || number > MAX_ATTEMPTS || !isWanted.getAsBoolean()) {
            return Stages.failed(Category.RETRY, client + " cannot be claimed now");
        }
        return find(client, claim, isWanted)
                .thenCompose(outcome -> outcome.map(CompletableFuture::completedStage)
                        .orElseGet(() -> attempt(client, claim, isWanted, number + 1)));
    }

    /** @return false if the session must stay where it is for now. Its home awaits it then */
    CompletionStage<Boolean> move(ClientId client) {
        return find(client, new Command.LocateSession(client), () -> true).thenApply(Optional::isEmpty);
    }

    /** The outcome in the partition that keeps the client. Empty if the command has not been applied, and the home is ready for it. */
    private CompletionStage<Optional<Outcome>> find(ClientId client, Command command, BooleanSupplier isWanted) {
        int count = inUse.count();
        List<PartitionClient> homes =
                Homes.upTo(client, count).stream().map(partitions::get).toList();
        return homes.get(homes.size() - 1).meta().send(command, isWanted).thenCompose(outcome -> {
            if (outcome.result() instanceof Result.Awaited awaited) {
                return new Search(client, command, count, homes, awaited.token()).from(0, 0);
            }
            return outcome.result() instanceof Result.Elsewhere elsewhere
                    ? inUse.use(elsewhere.groups()).thenApply(known -> Optional.empty())
                    : CompletableFuture.completedStage(Optional.of(outcome));
        });
    }

    /** Asks the earlier homes of a client in turn. */
    private final class Search {
        private final ClientId client;
        private final Command command;
        private final int count;
        private final List<PartitionClient> homes;
        private final MetaOperations home;
        private final long token;

        Search(ClientId client, Command command, int count, List<PartitionClient> homes, long token) {
            this.client = client;
            this.command = command;
            this.count = count;
            this.homes = homes;
            this.home = homes.get(homes.size() - 1).meta();
            this.token = token;
        }

        /** @param epoch the highest of the partitions before */
        CompletionStage<Optional<Outcome>> from(int index, long epoch) {
            if (index == homes.size() - 1) {
                return home.done(new Command.SettleSession(client, token, epoch), Category.RETRY)
                        .thenApply(settled -> Optional.empty());
            }
            MetaOperations earlier = homes.get(index).meta();
            return earlier.send(command).thenCompose(outcome -> {
                if (!(outcome.result() instanceof Result.Elsewhere elsewhere)) {
                    return CompletableFuture.completedStage(Optional.of(outcome));
                }
                if (elsewhere.groups() > count) {
                    return inUse.use(elsewhere.groups()).thenApply(known -> Optional.empty());
                }
                // A late report of the client's last connection would end its new one.
                return earlier.known(outcome)
                        .thenCompose(known -> take(earlier, elsewhere.session()))
                        .thenCompose(isGone -> isGone
                                ? from(index + 1, Math.max(epoch, elsewhere.epoch()))
                                : CompletableFuture.completedStage(Optional.empty()));
            });
        }

        /** Each node has the new routes of the session before the old ones go. */
        private CompletionStage<Boolean> take(MetaOperations earlier, @Nullable AbsentSession session) {
            if (session == null) {
                return CompletableFuture.completedStage(true);
            }
            CompletionStage<Outcome> copied =
                    home.done(new Command.CopySession(client, token, session), Category.RETRY);
            return copied.thenCompose(outcome -> outcome.result() instanceof Result.Copied copy
                    ? home.knownToAll(copied)
                            .thenCompose(known -> earlier.done(
                                    new Command.DropSession(client, session.epoch(), copy), Category.RETRY))
                            .thenApply(dropped -> {
                                moved.increment();
                                return true;
                            })
                    : CompletableFuture.completedStage(false));
        }
    }
}
