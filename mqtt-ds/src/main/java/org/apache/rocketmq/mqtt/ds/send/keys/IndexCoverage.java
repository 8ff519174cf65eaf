// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send.keys;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/**
 * Tells from two messages whether the index of keys has all those between them. After a crash, a broker drops the end of
 * its index, and indexes again from the start of a file of the commit log. A server whose log was cut at the start of an
 * epoch indexes nothing from there to its former end. So inside one file and epoch, a gap includes the first or the last
 * message.
 *
 * @param logFileBytes the size of these files; 0 if a gap can end anywhere
 * @param epochStarts commit-log offsets at which the log may have been cut
 */
public record IndexCoverage(KeyScanner.Source source, Index index, long logFileBytes, List<Long> epochStarts) {

    /** The log position of a message by its key, if the index has it. */
    public interface Index {
        CompletionStage<Optional<Long>> find(QueueAddress queue, String key);
    }

    /** Whether the index has all messages at offsets from {@code from} to before {@code to}; false if in doubt. */
    CompletionStage<Boolean> covers(QueueAddress queue, long from, long to) {
        if (logFileBytes == 0) {
            return CompletableFuture.completedStage(false);
        }
        return logOffsetIfIndexed(queue, to - 1)
                .thenCompose(last -> last.isEmpty()
                        ? CompletableFuture.completedStage(false)
                        : logOffsetIfIndexed(queue, from)
                                .thenApply(first -> first.isPresent() && isUnbroken(first.get(), last.get())));
    }

    private boolean isUnbroken(long first, long last) {
        return first / logFileBytes == last / logFileBytes
                && epochStarts.stream().noneMatch(start -> first < start && start <= last);
    }

    /** Ignores the gaps of crashes. */
    public IndexCoverage ofCutsOnly() {
        return new IndexCoverage(source, index, Long.MAX_VALUE, epochStarts);
    }

    /** The commit-log offset of a message; empty if the index lacks the message. */
    CompletionStage<Optional<Long>> logOffsetIfIndexed(QueueAddress queue, long offset) {
        return source.pull(queue, PullFilter.ALL, offset, 1).thenCompose(response -> {
            MessageExt message =
                    response.messages().isEmpty() ? null : response.messages().get(0);
            String key = message == null ? null : MessageCodec.uniqueKey(message);
            if (message == null || key == null || message.getQueueOffset() != offset) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            long inLog = message.getCommitLogOffset();
            return index.find(queue, key)
                    .thenApply(found -> found.filter(
                                    position -> position == queue.broker().positionOf(inLog))
                            .map(position -> inLog));
        });
    }
}
