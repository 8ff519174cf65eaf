// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;

/** A consume queue in memory. A pull that finds nothing is held until the test answers it; one thread. */
final class FakeConsumeQueue implements ConsumeQueue {

    static final long MESSAGE_BYTES = 100;

    final List<MessageExt> messages = new ArrayList<>();
    final Queue<CompletableFuture<PullResponse>> held = new ArrayDeque<>();
    final Queue<PullResponse> answers = new ArrayDeque<>(); // returned first
    CompletableFuture<Void> answersSearches = CompletableFuture.completedFuture(null);
    int pulls;
    int mostPerPull = Integer.MAX_VALUE;
    private final Broker broker;
    private final int id;
    private final AtomicLong commitLogEnd;

    FakeConsumeQueue(Broker broker, long commitLogEnd) {
        this(broker, 0, new AtomicLong(commitLogEnd));
    }

    private FakeConsumeQueue(Broker broker, int id, AtomicLong commitLogEnd) {
        this.broker = broker;
        this.id = id;
        this.commitLogEnd = commitLogEnd;
    }

    /** Another queue with the same commit log. */
    FakeConsumeQueue sibling(int queueId) {
        return new FakeConsumeQueue(broker, queueId, commitLogEnd);
    }

    static Map<Integer, Long> endsOf(List<FakeConsumeQueue> queues) {
        return queues.stream().collect(Collectors.toMap(each -> each.id, each -> (long) each.messages.size()));
    }

    /** Other topics get so many bytes. */
    void skipLog(long bytes) {
        Brokers.endsAt(broker, commitLogEnd.addAndGet(bytes));
    }

    /** Stores a message and ends the held pull. */
    void store(String id) {
        MessageExt message = new MessageExt();
        message.setMsgId(id);
        store(message);
    }

    void storeOfDevice() {
        MessageExt message = new MessageExt();
        MessageAccessor.putProperty(message, MessageProperties.GATEWAY, "1");
        store(message);
    }

    private void store(MessageExt message) {
        add(message);
        wake();
    }

    /** Stores a message. The held pull goes on. */
    void add(MessageExt message) {
        message.setQueueOffset(messages.size());
        message.setCommitLogOffset(commitLogEnd.getAndAdd(MESSAGE_BYTES));
        message.setStoreSize((int) MESSAGE_BYTES);
        message.setQueueId(id);
        messages.add(message);
    }

    /** Loses the last messages and the end of the commit log. */
    void lose(int count) {
        messages.subList(messages.size() - count, messages.size()).clear();
        commitLogEnd.addAndGet(-count * MESSAGE_BYTES);
    }

    /** Ends the held pull without messages, so that the reader pulls again. */
    void wake() {
        CompletableFuture<PullResponse> first = held.poll();
        if (first != null) {
            first.complete(new PullResponse(Outcome.NOTHING_NEW, List.of(), 0, 0, messages.size()));
        }
    }

    long commitLogEnd() {
        return commitLogEnd.get();
    }

    @Override
    public CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max) {
        pulls++;
        PullResponse answer = answers.poll();
        if (answer != null) {
            return CompletableFuture.completedStage(answer);
        }
        int end = messages.size();
        if (offset < end) {
            int next = (int) Math.min(end, offset + Math.min(max, mostPerPull));
            List<MessageExt> found = List.copyOf(messages.subList((int) offset, next));
            return CompletableFuture.completedStage(new PullResponse(Outcome.FOUND, found, next, 0, end));
        }
        if (offset > end) {
            return CompletableFuture.completedStage(new PullResponse(Outcome.OFFSET_MOVED, List.of(), end, 0, end));
        }
        CompletableFuture<PullResponse> waiting = new CompletableFuture<>();
        held.add(waiting);
        return waiting;
    }

    @Override
    public CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end) {
        return offset == messages.size()
                ? CompletableFuture.completedStage(new PullResponse(Outcome.NOTHING_NEW, List.of(), offset, 0, offset))
                : pull(filter, offset, max);
    }

    @Override
    public CompletionStage<Optional<Long>> firstEntry() {
        return CompletableFuture.completedStage(
                messages.stream().findFirst().map(first -> broker.positionOf(first.getCommitLogOffset())));
    }

    @Override
    public CompletionStage<Long> end() {
        return CompletableFuture.completedStage((long) messages.size());
    }

    @Override
    public CompletionStage<Found> firstAtOrAfter(long position) {
        long offset = messages.stream()
                .filter(message -> broker.positionOf(message.getCommitLogOffset()) < position)
                .count();
        Found found = new Found(offset, messages.size());
        return answersSearches.thenApply(now -> found);
    }
}
