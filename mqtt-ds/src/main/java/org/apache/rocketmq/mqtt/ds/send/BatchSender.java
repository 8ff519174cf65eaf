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
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages without light queues. Messages that arrive while a queue has {@value #MOST_REQUESTS} requests in
 * flight are sent together as one RocketMQ batch, so that the rate of messages does not depend on the rate of requests.
 * Each event loop counts for itself, so that the answers reach the thread of their clients. Only {@link OwnerLoop}s call it.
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
    private final ThreadLocal<@Nullable Map<QueueAddress, List<Chunk>>> collected = new ThreadLocal<>();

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
        Map<QueueAddress, List<Chunk>> together = collected.get();
        if (together == null && !mayWait) {
            return request(queue, messages);
        }
        Chunk chunk = new Chunk(messages, bytes, mayWait, new CompletableFuture<>());
        if (together == null) {
            laneOf(queue).add(List.of(chunk));
        } else {
            together.computeIfAbsent(queue, first -> new ArrayList<>()).add(chunk);
        }
        return chunk.responses;
    }

    /** Runs a task, and then sends the messages that it has passed to {@link #send} in as few requests as possible. */
    void sendTogether(Runnable task) {
        if (collected.get() != null) {
            task.run(); // the outer call sends them
            return;
        }
        Map<QueueAddress, List<Chunk>> together = new HashMap<>();
        collected.set(together);
        try {
            task.run();
        } finally {
            collected.set(null);
            together.forEach(this::sendAll);
        }
    }

    private void sendAll(QueueAddress queue, List<Chunk> chunks) {
        if (chunks.stream().allMatch(Chunk::mayWait)) {
            laneOf(queue).add(chunks);
            return;
        }
        ArrayDeque<Chunk> unsent = new ArrayDeque<>(chunks);
        while (!unsent.isEmpty()) {
            List<Chunk> next = takeBatch(queue, unsent);
            requestFor(queue, next).whenComplete((responses, fault) -> complete(next, responses, fault));
        }
    }

    private Lane laneOf(QueueAddress queue) {
        return lanes.computeIfAbsent(new LaneKey(queue, loops.ofCaller()), Lane::new);
    }

    private record LaneKey(QueueAddress queue, OwnerLoop loop) {}

    private CompletionStage<List<SendResponse>> request(QueueAddress queue, List<Content> messages) {
        return messages.size() == 1
                ? calls.send(queue, messages.get(0), timeoutMillis).thenApply(List::of)
                : calls.sendBatch(queue, messages, timeoutMillis);
    }

    private CompletionStage<List<SendResponse>> requestFor(QueueAddress queue, List<Chunk> chunks) {
        List<Content> messages = new ArrayList<>(chunks.size());
        chunks.forEach(chunk -> chunk.messages.forEach(messages::add));
        // in a stage, to handle exceptions, too
        return CompletableFuture.completedStage(messages).thenCompose(all -> request(queue, all));
    }

    private static void complete(List<Chunk> chunks, List<SendResponse> responses, @Nullable Throwable fault) {
        int from = 0;
        for (Chunk chunk : chunks) {
            if (fault == null) {
                chunk.responses.complete(responses.subList(from, from + chunk.messages.size()));
            } else {
                chunk.responses.completeExceptionally(fault);
            }
            from += chunk.messages.size();
        }
    }

    /** Removes the first chunks, as many as fit one request. */
    private static List<Chunk> takeBatch(QueueAddress queue, ArrayDeque<Chunk> waiting) {
        List<Chunk> chunks = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        long mostBytes = queue.broker().capabilities().sends().largestBatch();
        for (Chunk chunk = waiting.peekFirst(); chunk != null; chunk = waiting.peekFirst()) {
            count += chunk.messages.size();
            bytes += chunk.bytes;
            if (!chunks.isEmpty() && (count > MOST_MESSAGES || bytes > mostBytes)) {
                break;
            }
            chunks.add(waiting.removeFirst());
        }
        return chunks;
    }

    private record Chunk(
            List<Content> messages, long bytes, boolean mayWait, CompletableFuture<List<SendResponse>> responses) {}

    /** The chunks for one queue that wait for a request. Its loop owns them. */
    private final class Lane {

        private final QueueAddress queue;
        private final OwnerLoop loop;
        private final ArrayDeque<Chunk> waiting = new ArrayDeque<>();
        private int requests;

        Lane(LaneKey key) {
            this.queue = key.queue;
            this.loop = key.loop;
        }

        void add(List<Chunk> chunks) {
            waiting.addAll(chunks);
            // Earlier chunks wait, so a call of sendWaiting() is planned, or follows the next answer.
            if (waiting.size() > chunks.size()) {
                return;
            }
            if (loop == loops.main) {
                sendWaiting();
            } else {
                loop.post(this::sendWaiting); // other clients of the loop may add theirs
            }
        }

        private void sendWaiting() {
            for (List<Chunk> chunks = next(); !chunks.isEmpty(); chunks = next()) {
                send(chunks);
            }
        }

        private void send(List<Chunk> chunks) {
            requestFor(queue, chunks)
                    .whenCompleteAsync(
                            (responses, fault) -> {
                                List<Chunk> unsent = answered(fault == null);
                                sendWaiting();
                                complete(chunks, responses, fault);
                                unsent.forEach(chunk -> chunk.responses.completeExceptionally(
                                        BrokerCalls.notSent(queue + " did not answer an earlier request: " + fault)));
                            },
                            loop);
        }

        /**
         * If the broker has not answered, the waiting chunks fail as not sent. Sent to the same broker, they would time
         * out too, and then count as possibly stored. This way another broker can take them without a search.
         */
        private List<Chunk> answered(boolean hasAnswer) {
            requests--;
            List<Chunk> unsent = hasAnswer ? List.of() : List.copyOf(waiting);
            waiting.removeAll(unsent);
            return unsent;
        }

        /** The chunks of the next request; none if it has to wait. */
        private List<Chunk> next() {
            if (requests == MOST_REQUESTS || waiting.isEmpty()) {
                return List.of();
            }
            requests++;
            return takeBatch(queue, waiting);
        }
    }
}
