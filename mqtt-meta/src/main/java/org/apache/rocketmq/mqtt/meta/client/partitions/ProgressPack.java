// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Collects small writes of progress for a {@link Command.WriteProgress}, and sends others at once. For one thread. */
final class ProgressPack implements SessionStore.Pack {

    // Estimates in bytes.
    private static final int MAX_WRITE = 4 << 10;
    private static final int MAX_COMMAND = 64 << 10;
    private static final int CHANGE = 64;
    private static final int LOG_POSITION = 3;

    private final MetaOperations meta;
    private final SessionStore store;
    private final List<Command.WriteSession> writes = new ArrayList<>();

    /** The indexes of the refused writes. */
    private CompletableFuture<List<Integer>> refused = new CompletableFuture<>();

    private int bytes;

    ProgressPack(MetaOperations meta, SessionStore store) {
        this.meta = meta;
        this.store = store;
    }

    @Override
    public CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes) {
        int size = claim.client().value().length();
        for (SessionChange change : changes) {
            size += CHANGE
                    + (change instanceof SessionChange.SentAhead ahead
                            ? LOG_POSITION * ahead.places().size()
                            : 0);
        }
        if (size > MAX_WRITE || !Command.WriteProgress.isProgress(changes)) {
            return store.writeTaken(claim, changes);
        }
        if (bytes + size > MAX_COMMAND) {
            send();
        }
        int index = writes.size();
        writes.add(new Command.WriteSession(claim, changes));
        bytes += size;
        return refused.thenApply(indexes -> {
            if (indexes.contains(index)) {
                throw new GatewayException(Category.REFUSED, claim + " is fenced, or stores no session");
            }
            return Set.of();
        });
    }

    @Override
    public void send() {
        if (writes.isEmpty()) {
            return;
        }
        CompletableFuture<List<Integer>> answer = refused;
        CompletionStage<Outcome> _ = meta.done(new Command.WriteProgress(List.copyOf(writes)))
                .whenComplete((outcome, fault) -> {
                    if (fault != null) {
                        answer.completeExceptionally(fault);
                    } else {
                        answer.complete(outcome.result() instanceof Result.NotWritten not ? not.indexes() : List.of());
                    }
                });
        writes.clear();
        bytes = 0;
        refused = new CompletableFuture<>();
    }
}
