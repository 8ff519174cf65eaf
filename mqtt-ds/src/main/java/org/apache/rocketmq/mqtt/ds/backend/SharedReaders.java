// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/**
 * The {@link MergingReader}s of a shard. The handlers of a topic share one, so that a service's messages to a client and to
 * its filters have one order. The scheduler's thread adds and removes jobs.
 */
final class SharedReaders {
    /** Whether a topic is about to get a handler that is not among the named ones. Any thread. */
    final BiPredicate<String, Predicate<String>> awaitsHandler;
    /** Looks the queues of a topic up again, and completes when its readers are told. Never fails. Any thread. */
    final Function<String, CompletionStage<Void>> refresh;

    private final Map<List<QueueAddress>, Shared> readers = new HashMap<>();

    private record Shared(MergingReader reader, List<ReaderJob> jobs) {}

    /** For a single handler. */
    SharedReaders() {
        this((topic, has) -> false, topic -> CompletableFuture.completedStage(null));
    }

    SharedReaders(
            BiPredicate<String, Predicate<String>> awaitsHandler, Function<String, CompletionStage<Void>> refresh) {
        this.awaitsHandler = awaitsHandler;
        this.refresh = refresh;
    }

    void add(List<QueueAddress> queues, ReaderJob job, ShardContext context) {
        Shared shared = readers.computeIfAbsent(
                queues, first -> new Shared(new MergingReader(queues, context), new ArrayList<>(2)));
        shared.jobs.add(job);
        var _ = shared.reader.assign(shared.jobs);
    }

    /** See {@link MergingReader#assign}. */
    CompletionStage<Void> remove(List<QueueAddress> queues, ReaderJob job) {
        Shared shared = Objects.requireNonNull(readers.get(queues));
        shared.jobs.remove(job);
        if (shared.jobs.isEmpty()) {
            readers.remove(queues);
        }
        return shared.reader.assign(shared.jobs);
    }

    void goBackIfNeeded(List<QueueAddress> queues) {
        Objects.requireNonNull(readers.get(queues)).reader.goBackIfNeeded();
    }
}
