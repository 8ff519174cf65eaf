// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.TopicOffset;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetResponseHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link Gap} in which the messages of the masters after the known one begin. Brokers search by time only within a
 * queue, so this asks for each topic, and for each queue with such messages. One request runs at a time and owns the state.
 */
final class FirstMessageSearch {

    private static final Logger LOG = LoggerFactory.getLogger(FirstMessageSearch.class);

    private final MasterCalls broker;
    private final long sinceMillis;
    private final List<Author> authors;
    private final boolean mayBeCompacted;
    private final Deque<Supplier<CompletionStage<Void>>> steps = new ArrayDeque<>();
    private final CompletableFuture<Gap> result = new CompletableFuture<>();

    /** Those without new messages, the one with the latest message first. */
    private final Queue<OldQueue> oldQueues =
            new PriorityQueue<>(Comparator.comparingLong(OldQueue::lastMillis).reversed());

    private long first;
    private @Nullable MessageExt lastOld;
    private boolean isLastOldTorn;

    /**
     * The part of the log between the last old message that gateways read and the first new one. It has only messages
     * that the search does not see, such as those of other applications, so the logs may differ anywhere in it.
     *
     * @param from -1 if the search has seen no old message
     * @param lastOldMillis when the last old message was stored; 0 if that is not known
     * @param endsAtTorn whether the last old message is torn, and so counts as the first new one
     */
    record Gap(long from, long to, long lastOldMillis, boolean endsAtTorn) {}

    private record OldQueue(String topic, int id, long lastOffset, long lastMillis) {}

    /**
     * @param authors include the present master. The bisection needs that all messages behind a new one are new, too
     * @param end of the log; the result if there is no such message
     * @param mayBeCompacted whether the broker can have compaction topics
     */
    FirstMessageSearch(MasterCalls broker, List<Author> authors, long end, boolean mayBeCompacted) {
        this.mayBeCompacted = mayBeCompacted;
        this.broker = broker;
        this.authors = authors;
        this.sinceMillis = authors.stream().mapToLong(Author::sinceMillis).min().orElseThrow();
        this.first = end;
    }

    /**
     * Fails with RETRY until the broker has registered its topics, which it does just after it has opened its port.
     *
     * @param estimate the offset of the first new message, for the case that no name server answers; if empty, that fails too
     */
    CompletionStage<Gap> run(NameServerCalls nameServer, OptionalLong estimate) {
        return nameServer
                .members()
                .thenCompose(members -> members.all().stream()
                        .filter(server -> server.isMaster()
                                && server.broker().equals(broker.name())
                                && server.address().equals(broker.address()))
                        .findFirst()
                        .map(master ->
                                nameServer.topics(members, master.cluster()).thenApply(Optional::of))
                        .orElse(CompletableFuture.completedStage(Optional.empty())))
                .handle((topics, fault) -> {
                    if (fault == null) {
                        topics
                                .orElseThrow(() -> new GatewayException(
                                        Category.RETRY, broker + " has not registered its topics yet"))
                                .stream()
                                .filter(FirstMessageSearch::mayHaveMqttMessages)
                                .forEach(topic -> steps.add(() -> searchTopic(topic)));
                    } else { // without a cause, so that it does not count as a failure of the broker
                        first = estimate.orElseThrow(() -> new GatewayException(
                                Category.RETRY, "the topics are not known: " + GatewayException.plainText(fault)));
                    }
                    nextStep();
                    return result;
                })
                .thenCompose(searched -> searched);
    }

    private static boolean mayHaveMqttMessages(String topic) {
        return !topic.startsWith(MixAll.RETRY_GROUP_TOPIC_PREFIX) && !topic.startsWith(MixAll.DLQ_GROUP_TOPIC_PREFIX);
    }

    private void nextStep() {
        while (!steps.isEmpty() || mayHaveLaterOld(oldQueues.peek())) {
            CompletableFuture<Void> step = (steps.isEmpty()
                            ? readLast(oldQueues.remove())
                            : steps.pop().get())
                    .toCompletableFuture();
            if (!step.isDone() || step.isCompletedExceptionally()) {
                CompletionStage<Void> _ = step.thenRun(this::nextStep).exceptionally(fault -> {
                    result.completeExceptionally(fault);
                    return null;
                });
                return;
            }
        }
        result.complete(gap());
    }

    private Gap gap() {
        if (lastOld == null) {
            return new Gap(-1, first, 0, false);
        }
        // A loss of power can tear a confirmed message. Only a generation that begins before it has it stored again.
        // (MasterChangeTest#startsAtAMessageThatALossOfPowerHasTorn)
        long to = isLastOldTorn ? Math.min(lastOld.getCommitLogOffset(), first) : first;
        long oldEnd = lastOld.getCommitLogOffset() + lastOld.getStoreSize();
        return new Gap(Math.min(oldEnd, to), to, lastOld.getStoreTimestamp(), isLastOldTorn);
    }

    private boolean mayHaveLaterOld(@Nullable OldQueue queue) {
        return queue != null && (lastOld == null || queue.lastMillis >= lastOld.getStoreTimestamp());
    }

    private CompletionStage<Void> readLast(OldQueue queue) {
        return bisect(queue.topic, queue.id, queue.lastOffset, queue.lastOffset + 1, 0);
    }

    private CompletionStage<Void> searchTopic(String topic) {
        return ask(topic, RequestCode.GET_TOPIC_STATS_INFO, RequestHeaders.topicStats(topic), response -> {
            RemotingSerializable.decode(response.getBody(), TopicStatsTable.class)
                    .getOffsetTable()
                    .forEach((queue, offsets) -> {
                        if (offsets.getLastUpdateTimestamp() >= sinceMillis) {
                            steps.push(() -> searchQueue(topic, queue.getQueueId(), offsets));
                        } else if (offsets.getMaxOffset() > offsets.getMinOffset()) {
                            oldQueues.add(new OldQueue(
                                    topic,
                                    queue.getQueueId(),
                                    offsets.getMaxOffset() - 1,
                                    offsets.getLastUpdateTimestamp()));
                        }
                    });
            return CompletableFuture.completedStage(null);
        });
    }

    private CompletionStage<Void> searchQueue(String topic, int queueId, TopicOffset offsets) {
        SearchOffsetRequestHeader header = new SearchOffsetRequestHeader();
        header.setTopic(topic);
        header.setQueueId(queueId);
        header.setTimestamp(sinceMillis);
        return ask(topic, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header, response -> {
            long near = AsyncRemotingClient.header(response, SearchOffsetResponseHeader.class)
                    .getOffset();
            long from = Math.max(near - 1, offsets.getMinOffset()); // the last old message must be read too
            return bisect(topic, queueId, from, offsets.getMaxOffset(), 0);
        });
    }

    /** The first new message of the queue is in this range of offsets, unless it was found already. */
    private CompletionStage<Void> bisect(String topic, int queueId, long from, long to, int reads) {
        if (from >= to) {
            return CompletableFuture.completedStage(null);
        }
        long offset = switch (reads) {
            case 0, 1, 2 -> from; // after a restart; some versions return the offset before the time
            case 3 -> to - 1; // most queues of a promoted slave have none
            default -> from + (to - from) / 2;
        };
        CommandCustomHeader header = RequestHeaders.pull(topic, queueId, offset, 1, 0);
        return ask(topic, RequestCode.PULL_MESSAGE, header, response -> {
            EncodedMessages messages = EncodedMessages.in(response.getBody());
            if (messages.isEmpty()) {
                return bisect(topic, queueId, offset + 1, to, reads + 1);
            }
            MessageExt message = messages.getFirst();
            return correctOffset(topic, queueId, message).thenCompose(corrected -> {
                if (!isNew(message)) {
                    noteOld(message, messages.isTorn(0));
                    return bisect(topic, queueId, offset + 1, to, reads + 1);
                }
                first = Math.min(first, message.getCommitLogOffset());
                return bisect(topic, queueId, from, offset, reads + 1);
            });
        });
    }

    /** A pull from a compaction topic shows an offset in another file. That would renumber nearly the whole log. */
    private CompletionStage<Void> correctOffset(String topic, int queueId, MessageExt message) {
        if (!mayBeCompacted) {
            return CompletableFuture.completedStage(null);
        }
        CommandCustomHeader header = RequestHeaders.entries(topic, queueId, message.getQueueOffset(), 1);
        return ask(topic, RequestCode.QUERY_CONSUME_QUEUE, header, response -> {
            List<ConsumeQueueData> entries = response.getBody() == null
                    ? null
                    : RemotingSerializable.decode(response.getBody(), QueryConsumeQueueResponseBody.class)
                            .getQueueData();
            if (entries != null && !entries.isEmpty()) { // unless the commit log has deleted it
                message.setCommitLogOffset(entries.getFirst().getPhysicOffset());
            }
            return CompletableFuture.completedStage(null);
        });
    }

    private void noteOld(MessageExt message, boolean isTorn) {
        if (lastOld == null || message.getCommitLogOffset() > lastOld.getCommitLogOffset()) {
            lastOld = message;
            isLastOldTorn = isTorn;
        }
    }

    private boolean isNew(MessageExt message) {
        return authors.stream().anyMatch(author -> author.hasStored(message));
    }

    /** Skips a topic that this broker lacks, or that the gateway cannot read: it delivers no message of it. */
    private CompletionStage<Void> ask(
            String topic, int code, CommandCustomHeader header, Function<RemotingCommand, CompletionStage<Void>> use) {
        return broker.ask(code, header).thenCompose(response -> {
            if (AsyncRemotingClient.isSuccess(response)) {
                return use.apply(response);
            }
            if (response.getCode() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) { // then no topic can be searched
                throw AsyncRemotingClient.refusal("search for the first message of " + broker, response);
            }
            if (response.getCode() != ResponseCode.TOPIC_NOT_EXIST) {
                LOG.info(
                        "broker={} topic={} is not searched for the first message of the new master: code {}, {}",
                        broker,
                        topic,
                        response.getCode(),
                        response.getRemark());
            }
            return CompletableFuture.completedStage(null);
        });
    }
}
