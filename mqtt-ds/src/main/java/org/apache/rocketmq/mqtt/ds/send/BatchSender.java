// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.SendResponse;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages without light queues. Messages that arrive while a queue has {@value #MOST_REQUESTS} requests in
 * flight are sent together as one RocketMQ batch, so that the rate of messages does not depend on the rate of requests.
 * Each event loop counts for itself, so that the answers reach the thread of their clients. Only {@link SendLoop}s call it.
 */
final class BatchSender {

    private static final int MOST_REQUESTS = 2;
    private static final int MOST_MESSAGES = 256;

    private final SendCalls calls;
    private final SendLoops loops;
    private final long timeoutMillis;
    private final Map<LaneKey, Lane> lanes = new ConcurrentHashMap<>();

    /** The messages that a thread sends during {@link #sendTogether}. */
    @SuppressWarnings("ThreadLocalUsage") // one for each gateway, and empty between the calls
    private final ThreadLocal<@Nullable Map<QueueAddress, List<Group>>> collected = new ThreadLocal<>();

    BatchSender(SendCalls calls, SendLoops loops, long timeoutMillis) {
        this.loops = loops;
        this.calls = calls;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Sends messages in one request, perhaps with those of others: the broker stores all of them in this order, or none.
     *
     * @param mayWait whether they may wait for earlier requests
     */
    CompletionStage<List<SendResponse>> send(QueueAddress queue, List<Content> messages, long bytes, boolean mayWait) {
        Map<QueueAddress, List<Group>> together = collected.get();
        if (together == null && !mayWait) {
            return request(queue, messages);
        }
        Group group = new Group(messages, bytes, mayWait, new CompletableFuture<>());
        if (together == null) {
            laneOf(queue).add(List.of(group));
        } else {
            together.computeIfAbsent(queue, first -> new ArrayList<>()).add(group);
        }
        return group.responses;
    }

    /** Runs a task, and then sends the messages that it has passed to {@link #send} in as few requests as possible. */
    void sendTogether(Runnable task) {
        if (collected.get() != null) {
            task.run(); // the outer call sends them
            return;
        }
        Map<QueueAddress, List<Group>> together = new HashMap<>();
        collected.set(together);
        try {
            task.run();
        } finally {
            collected.set(null);
            together.forEach(this::sendAll);
        }
    }

    private void sendAll(QueueAddress queue, List<Group> groups) {
        if (groups.stream().allMatch(Group::mayWait)) {
            laneOf(queue).add(groups);
            return;
        }
        ArrayDeque<Group> unsent = new ArrayDeque<>(groups);
        while (!unsent.isEmpty()) {
            List<Group> next = takeBatch(queue, unsent);
            requestFor(queue, next).whenComplete((responses, fault) -> complete(next, responses, fault));
        }
    }

    private Lane laneOf(QueueAddress queue) {
        return lanes.computeIfAbsent(new LaneKey(queue, loops.ofCaller()), Lane::new);
    }

    private record LaneKey(QueueAddress queue, SendLoop loop) {}

    private CompletionStage<List<SendResponse>> request(QueueAddress queue, List<Content> messages) {
        return messages.size() == 1
                ? calls.send(queue, messages.get(0), timeoutMillis).thenApply(List::of)
                : calls.sendBatch(queue, messages, timeoutMillis);
    }

    private CompletionStage<List<SendResponse>> requestFor(QueueAddress queue, List<Group> groups) {
        List<Content> messages = new ArrayList<>(groups.size());
        groups.forEach(group -> group.messages.forEach(messages::add));
        // in a stage, to handle exceptions, too
        return CompletableFuture.completedStage(messages).thenCompose(all -> request(queue, all));
    }

    private static void complete(List<Group> groups, List<SendResponse> responses, @Nullable Throwable fault) {
        int from = 0;
        for (Group group : groups) {
            if (fault == null) {
                group.responses.complete(responses.subList(from, from + group.messages.size()));
            } else {
                group.responses.completeExceptionally(fault);
            }
            from += group.messages.size();
        }
    }

    /** Removes the first groups, as many as fit one request. */
    private static List<Group> takeBatch(QueueAddress queue, ArrayDeque<Group> waiting) {
        List<Group> groups = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        long mostBytes = queue.broker().capabilities().sends().largestBatch();
        for (Group group = waiting.peekFirst(); group != null; group = waiting.peekFirst()) {
            count += group.messages.size();
            bytes += group.bytes;
            if (!groups.isEmpty() && (count > MOST_MESSAGES || bytes > mostBytes)) {
                break;
            }
            groups.add(waiting.removeFirst());
        }
        return groups;
    }

    private record Group(
            List<Content> messages, long bytes, boolean mayWait, CompletableFuture<List<SendResponse>> responses) {}

    /** The groups for one queue that wait for a request. Its loop owns them. */
    private final class Lane {

        private final QueueAddress queue;
        private final SendLoop loop;
        private final ArrayDeque<Group> waiting = new ArrayDeque<>();
        private int requests;

        Lane(LaneKey key) {
            this.queue = key.queue;
            this.loop = key.loop;
        }

        void add(List<Group> groups) {
            waiting.addAll(groups);
            if (waiting.size() > groups.size()) {
                return; // they are sent with the first ones, or after them
            }
            if (loop == loops.main) {
                sendWaiting();
            } else {
                loop.post(this::sendWaiting); // other clients of the loop may add theirs
            }
        }

        private void sendWaiting() {
            for (List<Group> groups = next(); !groups.isEmpty(); groups = next()) {
                send(groups);
            }
        }

        private void send(List<Group> groups) {
            requestFor(queue, groups)
                    .whenCompleteAsync(
                            (responses, fault) -> {
                                List<Group> unsent = answered(fault == null);
                                sendWaiting();
                                complete(groups, responses, fault);
                                unsent.forEach(group -> group.responses.completeExceptionally(
                                        BrokerCalls.notSent(queue + " did not answer an earlier request: " + fault)));
                            },
                            loop);
        }

        /** Removes the waiting groups if the broker did not answer: another broker may take their messages. */
        private List<Group> answered(boolean hasAnswer) {
            requests--;
            List<Group> unsent = hasAnswer ? List.of() : List.copyOf(waiting);
            waiting.removeAll(unsent);
            return unsent;
        }

        /** The groups of the next request; none if it has to wait. */
        private List<Group> next() {
            if (requests == MOST_REQUESTS || waiting.isEmpty()) {
                return List.of();
            }
            requests++;
            return takeBatch(queue, waiting);
        }
    }
}
