// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;

/**
 * Reads a light queue for slow consumers, which are behind the shared reader's window. Fails while offsets change their
 * meaning, because the broker lost messages; the consumer then tries again. Thread-safe.
 */
record CatchUpReader(QueueReader reader, LmqMeters meters, Runnable onNewGeneration, Host host) {

    /** The offset of the first message at or after a log position; fails with RETRY if the log generation changed. */
    CompletionStage<Long> locate(@Nullable Start start, long position) {
        return inOneGeneration(start, () -> reader.locate(position)).thenApply(Found::offset);
    }

    /** Reads from an offset on; fails with category RETRY if the log generation changed. */
    CompletionStage<Slice> fetch(@Nullable Start start, long offset, int max) {
        meters.catchUpPulls.increment();
        long startNanos = host.nanos();
        return inOneGeneration(
                        start, () -> reader.queue().broker().backlogReads().run(() -> reader.read(offset, max)))
                .thenApply(result -> {
                    meters.catchUpLatency.recordNanos(host.nanos() - startNanos);
                    if (!result.messages().isEmpty()) {
                        return new Slice(
                                result.messages(),
                                result.first() + result.messages().size());
                    }
                    PullResponse response = result.response();
                    return new Slice(List.of(), Math.max(offset, Math.max(response.min(), response.next())));
                });
    }

    /** Passes unwanted entries; fails with category RETRY if the log generation changed. */
    CompletionStage<Skipped> skip(@Nullable Start start, long offset, long end, Unwanted unwanted) {
        return inOneGeneration(start, () -> reader.skip(offset, end, unwanted));
    }

    private <T> CompletionStage<T> inOneGeneration(@Nullable Start start, Supplier<CompletionStage<T>> request) {
        long generation = reader.logGeneration();
        if (start != null && start.logGeneration() != generation) {
            onNewGeneration.run();
            return CompletableFuture.failedStage(generationChanged());
        }
        return request.get().thenApply(response -> {
            if (reader.logGeneration() != generation) {
                throw generationChanged();
            }
            return response;
        });
    }

    private GatewayException generationChanged() {
        return new GatewayException(
                Category.RETRY, reader.queue() + ": the broker lost part of its commit log, offsets have changed");
    }
}
