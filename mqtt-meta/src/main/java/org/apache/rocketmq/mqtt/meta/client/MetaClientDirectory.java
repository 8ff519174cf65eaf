// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * Asks the metadata for clients. A parked client counts as connected to its last node. Safe for any thread.
 *
 * @param longestMillis how long the metadata keeps sessions at most
 */
record MetaClientDirectory(MetaOperations meta, long longestMillis, Scheduler scheduler) implements ClientDirectory {

    @Override
    public CompletionStage<Optional<Found>> find(ClientId client) {
        return afterMove(client, new MoveWait(scheduler, meta.host()), false)
                .thenCompose(found -> new PartReader(meta)
                        .complete(found.state(), found.parts())
                        .thenApply(state ->
                                Optional.ofNullable(found.client()).map(entry -> new Found(entryOf(entry), state))));
    }

    @Override
    public CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
        return meta.ask(new Query.ListClients(
                        selection.prefix(),
                        after,
                        most,
                        selection.state() != State.AWAY,
                        selection.state() != State.CONNECTED,
                        selection.node()))
                .thenApply(Answer.ClientPage.class::cast)
                .thenApply(page ->
                        new Page(page.clients().stream().map(this::entryOf).toList(), page.next()));
    }

    /** Waits a moment for a parked client, because the caller will turn to its gateway. */
    private CompletionStage<Answer.FoundClient> afterMove(ClientId client, MoveWait wait, boolean wasParked) {
        return meta.ask(new Query.FindClient(client, true)).thenCompose(answer -> {
            Answer.FoundClient found = (Answer.FoundClient) answer;
            if (found.client() != null && found.client().isParked() && !wait.isOver()) {
                return wait.pause().thenCompose(over -> afterMove(client, wait, true));
            }
            return wasParked
                    ? wait.pause(Result.Moving.ARRIVAL_MILLIS).thenApply(over -> found)
                    : CompletableFuture.completedStage(found);
        });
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
