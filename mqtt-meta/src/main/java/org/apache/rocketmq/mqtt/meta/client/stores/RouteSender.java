// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Command;

/**
 * Sends the route changes of this node. All changes until the next log entry is composed share two commands, one for new
 * filters and one for removed ones, so that the subscriptions of a returning fleet do not fill the log. Safe for any
 * thread.
 */
final class RouteSender {

    /** A command with this many characters is full. One filter alone can have up to 64 KiB. */
    static final int CHARACTERS = 30_000;

    /** An older command may expire soon, and later changes with it. */
    private static final long OPEN_NANOS = 1_000_000_000L;

    private final MetaOperations meta;
    private final String node;

    /**
     * The commands that take further filters. They may be sent in any order, so a filter is never in both. Guarded by
     * this.
     */
    private final Map<Change, Batch> open = new EnumMap<>(Change.class);

    private enum Change {
        ADD,
        REMOVE
    }

    /** Changes that share a command. */
    private static final class Batch {
        final Set<TopicFilter> filters = new LinkedHashSet<>();
        final List<CompletableFuture<Void>> callers = new ArrayList<>();
        final long begunAtNanos;
        int characters;

        Batch(long nowNanos) {
            begunAtNanos = nowNanos;
        }

        boolean isOld(long nowNanos) {
            return nowNanos - begunAtNanos > OPEN_NANOS;
        }
    }

    RouteSender(MetaOperations meta, String node) {
        this.meta = meta;
        this.node = node;
    }

    /** Completes when every node uses the route. Fails with category RETRY, also if this node has no lease. */
    CompletionStage<Void> add(TopicFilter filter) {
        return send(Change.ADD, filter);
    }

    CompletionStage<Void> remove(TopicFilter filter) {
        return send(Change.REMOVE, filter);
    }

    private synchronized CompletionStage<Void> send(Change change, TopicFilter filter) {
        Batch opposite = open.get(change == Change.ADD ? Change.REMOVE : Change.ADD);
        Batch same = open.get(change);
        if ((opposite != null && opposite.filters.contains(filter))
                || (same != null && same.isOld(meta.host().nanos()))) {
            open.clear(); // these changes need commands of their own, in their order
            same = null;
        }
        if (same != null) {
            return join(same, filter);
        }
        Batch begun = new Batch(meta.host().nanos());
        open.put(change, begun);
        CompletionStage<Void> joined = join(begun, filter);
        completeWith(begun, command(change, begun));
        return joined;
    }

    private CompletionStage<?> command(Change change, Batch batch) {
        return change == Change.ADD
                ? meta.knownToAll(meta.done(
                        Command.AddRoutes.class,
                        () -> new Command.AddRoutes(node, close(batch)),
                        CHARACTERS,
                        Category.RETRY))
                : meta.done(
                        Command.RemoveRoutes.class,
                        () -> new Command.RemoveRoutes(node, close(batch)),
                        CHARACTERS,
                        Category.REFUSED);
    }

    private CompletionStage<Void> join(Batch batch, TopicFilter filter) {
        CompletableFuture<Void> caller = new CompletableFuture<>();
        batch.callers.add(caller);
        batch.filters.add(filter);
        batch.characters += filter.value().length();
        if (batch.characters >= CHARACTERS) {
            open.clear();
        }
        return caller;
    }

    private synchronized List<TopicFilter> close(Batch batch) {
        open.values().remove(batch);
        return List.copyOf(batch.filters);
    }

    private void completeWith(Batch batch, CompletionStage<?> sent) {
        CompletionStage<?> unusedStage = sent.whenComplete((done, fault) -> {
            var _ = close(batch); // a command that was refused at once is still open
            for (CompletableFuture<Void> caller : batch.callers) {
                Stages.complete(caller, fault);
            }
        });
    }
}
