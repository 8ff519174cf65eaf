// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence.Rival;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a service's retained message is later than that of a client. One has the time of a broker, and the
 * other that of a gateway. These clocks can differ by more than the time between a command and its answer. So this
 * class searches the latest messages of the service's broker for the client's message, and compares log offsets. It
 * compares the times only if it does not find that message. Any thread.
 *
 * @param isQueuedByPublisher whether the messages of an MQTT topic can be in any consume queue
 */
record LogComparison(Cluster cluster, ParentTopics parents, ReferenceStore references, boolean isQueuedByPublisher)
        implements RetainedMessageWriter.Comparison {

    private static final Logger LOG = LoggerFactory.getLogger(LogComparison.class);

    private static final int PER_PULL = 32;

    /** Messages at the end of a consume queue. */
    private static final int MOST_SEARCHED = 512;

    /** A client's message is retained before it is stored, so a search can come too early. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final int MOST_SEARCHES = 4;
    private static final long NOT_FOUND = -1;

    @Override
    public CompletionStage<Boolean> isLater(Broker broker, MessageExt stored, Message message, Rival rival) {
        Search search = new Search(this, broker, stored, message, rival);
        String parent = parents.of(message.topic());
        if (!references.showsLogOffsets(broker, parent) || !references.showsLogOffsets(broker, stored.getTopic())) {
            return CompletableFuture.completedStage(search.isLaterByClocks());
        }
        // The default topic has the client's message if the parent topic is missing or closed.
        return Stages.found(parents.withDefault(parent).stream()
                        .map(topic -> Stages.invoke(() -> cluster.openTopics().queues(topic)))
                        .toList())
                .thenApply(topics -> topics.stream()
                        .flatMap(all -> search.queuesIn(all).stream())
                        .toList())
                .thenCompose(queues -> search.decide(queues, MOST_SEARCHES))
                .exceptionally(fault -> {
                    LOG.debug("topic={} the clocks choose the retained message: {}", message.topic(), fault.toString());
                    return search.isLaterByClocks();
                });
    }

    private record Search(LogComparison in, Broker broker, MessageExt stored, Message message, Rival rival) {

        /** A gateway takes the time of a client's message before it stores the message, so that one wins a tie. */
        boolean isLaterByClocks() {
            return stored.getStoreTimestamp() > rival.atMillis();
        }

        List<QueueAddress> queuesIn(TopicQueues all) {
            return in.isQueuedByPublisher
                    ? all.readable().stream()
                            .filter(queue -> queue.broker().equals(broker))
                            .toList()
                    : Stream.ofNullable(
                                    all.usedAt(broker, message.topic().value().hashCode()))
                            .toList();
        }

        CompletionStage<Boolean> decide(List<QueueAddress> queues, int searches) {
            boolean isRecent = broker.host().millis() - rival.atMillis() < PAUSE.toMillis() * MOST_SEARCHES;
            List<CompletionStage<Long>> offsets = queues.stream()
                    .map(queue -> in.cluster
                            .calls()
                            .maxOffset(queue)
                            .thenCompose(end -> findBefore(queue, end, Math.max(0, end - MOST_SEARCHED), isRecent)))
                    .toList();
            return Stages.results(offsets).thenCompose(all -> {
                long found = all.stream().reduce(NOT_FOUND, Math::max);
                if (found != NOT_FOUND) {
                    return CompletableFuture.completedStage(found < stored.getCommitLogOffset());
                }
                // A message that is still on its way to this broker will be the later one.
                return isLaterByClocks() && isRecent && searches > 1 && broker.equals(in.references.homeOf(message))
                        ? broker.host().delay(PAUSE).thenCompose(paused -> decide(queues, searches - 1))
                        : CompletableFuture.completedStage(isLaterByClocks());
            });
        }

        /** Returns the log offset of the rival. Goes back from an offset of the queue, one pull at a time. */
        private CompletionStage<Long> findBefore(QueueAddress queue, long end, long first, boolean isRecent) {
            if (end <= first) {
                return CompletableFuture.completedStage(NOT_FOUND);
            }
            long from = Math.max(first, end - PER_PULL);
            return read(queue, from, end).thenCompose(messages -> {
                long found = messages.stream()
                        .filter(this::isRival)
                        .mapToLong(MessageExt::getCommitLogOffset)
                        .max()
                        .orElse(NOT_FOUND);
                // Further back, the log could only confirm the clocks. A recent rival is sought, to save the pauses.
                boolean agrees = isLaterByClocks()
                        && !isRecent
                        && messages.stream().anyMatch(each -> each.getCommitLogOffset() <= stored.getCommitLogOffset());
                return found != NOT_FOUND || agrees
                        ? CompletableFuture.completedStage(found)
                        : findBefore(queue, from, first, isRecent);
            });
        }

        /** A pull returns fewer messages if they are large, or not in the broker's memory. */
        private CompletionStage<List<MessageExt>> read(QueueAddress queue, long from, long end) {
            return in.cluster
                    .calls()
                    .pull(queue, PullFilter.ALL, from, (int) (end - from), 0)
                    .thenCompose(pulled -> pulled.next() <= from || pulled.next() >= end
                            ? CompletableFuture.completedStage(pulled.messages())
                            : read(queue, pulled.next(), end)
                                    .thenApply(later -> Stream.concat(pulled.messages().stream(), later.stream())
                                            .toList()));
        }

        /** The metadata keeps no revision of a removal, so the latest one of a client is taken for it. */
        private boolean isRival(MessageExt candidate) {
            Message other = MessageCodec.isFromGateway(candidate)
                            && MessageCodec.isRetained(candidate)
                            && !Brought.isCopy(candidate)
                    ? MessageCodec.decode(candidate)
                    : null;
            return other != null
                    && other.topic().equals(message.topic())
                    && (rival.revision() == 0
                            ? other.payload().isEmpty() && other.publisher() != null
                            : other.revision() == rival.revision());
        }
    }
}
