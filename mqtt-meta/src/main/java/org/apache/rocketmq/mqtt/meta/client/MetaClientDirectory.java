// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;

/**
 * Asks the metadata for clients, with one query for each call. Safe for any thread.
 *
 * @param longestMillis how long the metadata keeps sessions at most
 */
record MetaClientDirectory(MetaOperations meta, long longestMillis) implements ClientDirectory {

    @Override
    public CompletionStage<Optional<Found>> find(ClientId client) {
        return meta.ask(new Query.FindClient(client, true))
                .thenApply(Answer.FoundClient.class::cast)
                .thenApply(found ->
                        Optional.ofNullable(found.client()).map(entry -> new Found(entryOf(entry), found.state())));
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
