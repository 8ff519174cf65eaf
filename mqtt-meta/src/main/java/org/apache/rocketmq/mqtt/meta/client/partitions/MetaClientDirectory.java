// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * Asks the metadata for clients. A parked client counts as connected to its last node. Safe for any thread.
 *
 * @param longestMillis how long the metadata keeps sessions at most
 */
public record MetaClientDirectory(Partitions partitions, long longestMillis, Scheduler scheduler)
        implements ClientDirectory {

    @Override
    public CompletionStage<Optional<Found>> find(ClientId client) {
        return afterMove(
                        client, new MoveWait(scheduler, partitions.root().meta().host()), false)
                .thenCompose(found -> new PartReader(partitions)
                        .complete(found.state(), found.parts())
                        .thenApply(state ->
                                Optional.ofNullable(found.client()).map(entry -> new Found(entryOf(entry), state))));
    }

    @Override
    public CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
        Query query = new Query.ListClients(
                selection.prefix(),
                after,
                most,
                selection.state() != State.AWAY,
                selection.state() != State.CONNECTED,
                selection.node());
        return (Homes.isOfRoot(selection.prefix()) ? new Partitions(List.of(partitions.root())) : partitions)
                .inEach(partition -> partition.meta().ask(query).thenApply(Answer.ClientPage.class::cast))
                .thenApply(pages -> Answer.ClientPage.merge(pages, most))
                .thenApply(page ->
                        new Page(page.clients().stream().map(this::entryOf).toList(), page.next()));
    }

    /** Waits a moment for a parked client, because the caller will turn to its gateway. */
    private CompletionStage<Answer.FoundClient> afterMove(ClientId client, MoveWait wait, boolean wasParked) {
        return search(client, Homes.upTo(client, partitions.size())).thenCompose(found -> {
            if (found.client() != null && found.client().isParked() && !wait.isOver()) {
                return wait.pause().thenCompose(over -> afterMove(client, wait, true));
            }
            return wasParked
                    ? wait.pause(Result.Moving.ARRIVAL_MILLIS).thenApply(over -> found)
                    : CompletableFuture.completedStage(found);
        });
    }

    /** Asks in the order in which a session moves, so it cannot miss one. */
    private CompletionStage<Answer.FoundClient> search(ClientId client, List<Integer> homes) {
        return partitions
                .get(homes.get(0))
                .meta()
                .ask(new Query.FindClient(client, true))
                .thenApply(Answer.FoundClient.class::cast)
                .thenCompose(found -> found.client() == null && homes.size() > 1
                        ? search(client, homes.subList(1, homes.size()))
                        : CompletableFuture.completedStage(found));
    }

    private Entry entryOf(Answer.Client client) {
        boolean isConnected = client.node() != null;
        return new Entry(
                client.id(),
                client.epoch(),
                client.isStored(),
                client.node(),
                isConnected ? 0 : client.endedAt(),
                isConnected ? 0 : client.endedAt() + keptMillis(client.expirySeconds()),
                client.expirySeconds());
    }

    private long keptMillis(long expirySeconds) {
        return expirySeconds == ClaimRequest.LONGEST ? longestMillis : Math.min(longestMillis, expirySeconds * 1_000);
    }
}
