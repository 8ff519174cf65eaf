// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the route requests (ADR 036) of a {@link Store} on one gateway at a time, and has each answered at least once, in
 * order. The scheduler's thread owns the state; begin and end hand over.
 */
public final class StoreRouteRequests implements Duties.Duty {

    public static final String DUTY = "store-route-requests";

    private static final Logger LOG = LoggerFactory.getLogger(StoreRouteRequests.class);
    private static final String BOOKMARK = DUTY + '/';
    private static final Backoff PAUSES = new Backoff(100, 1_000);
    private static final int SLICE = 100;

    private final Store store;
    private final StoreWriter writer;
    private final RouteCopy routes;
    private final Bookmarks bookmarks;
    private final Retry retry;
    private final Executor owner;
    private @Nullable Assignment run;

    public StoreRouteRequests(
            Store store, StoreWriter writer, RouteCopy routes, Bookmarks bookmarks, Scheduler scheduler) {
        this.store = store;
        this.writer = writer;
        this.routes = routes;
        this.bookmarks = bookmarks;
        this.retry = new Retry(PAUSES, scheduler::after);
        this.owner = task -> scheduler.after(0, task);
    }

    @Override
    public void begin(BooleanSupplier sure) {
        owner.execute(() -> {
            run = new Assignment(sure);
            run.begin();
        });
    }

    @Override
    public CompletionStage<Void> end() {
        return Stages.start(() -> run == null ? CompletableFuture.completedStage(null) : run.end(), owner);
    }

    /** One assignment of the duty to this gateway. */
    private final class Assignment implements LightQueues.QueueListener {

        private final BooleanSupplier sure;
        /** By the name of their log. */
        private final Map<String, SharedQueue> unread = new LinkedHashMap<>();

        private StartPoint next = StartPoint.EARLIEST;
        private LightQueues.@Nullable Interest interest;
        private @Nullable CompletionStage<Void> reading;
        private volatile boolean isOver;
        private final Retry untilOver = retry.asLongAs(() -> !isOver);

        Assignment(BooleanSupplier sure) {
            this.sure = sure;
        }

        void begin() {
            CompletionStage<Void> _ = untilOver
                    .run(failures -> bookmarks.load(BOOKMARK))
                    .thenAcceptAsync(this::watch, owner)
                    .exceptionally(this::failed);
        }

        private void watch(Map<String, Long> saved) {
            saved.forEach((name, position) -> next = next.with(name.substring(BOOKMARK.length()), position));
            if (!isOver) {
                interest = store.watch(StoreWriter.ROUTE_REQUESTS, next, this, owner);
            }
        }

        @Override
        public void onNews(SharedQueue queue) {
            unread.put(queue.broker(), queue);
            readNext();
        }

        private void readNext() {
            if (isOver || reading != null || unread.isEmpty()) {
                return;
            }
            SharedQueue queue = unread.values().iterator().next();
            String log = queue.broker();
            unread.remove(log);
            long from = next.at(log);
            reading = untilOver
                    .run(failures -> read(queue, from).thenCompose(requests -> answer(log, from, requests)))
                    .thenAcceptAsync(
                            to -> {
                                next = next.with(log, to);
                                if (to > from) {
                                    unread.putIfAbsent(log, queue);
                                }
                            },
                            owner)
                    .exceptionally(this::failed)
                    .thenRunAsync(
                            () -> {
                                reading = null;
                                readNext();
                            },
                            owner);
        }

        /** @return the position behind the requests */
        private CompletionStage<Long> answer(String log, long from, List<StoredMessage> requests) {
            if (requests.isEmpty()) {
                return CompletableFuture.completedStage(from);
            }
            CompletionStage<Void> done = routes.requireLatest();
            for (StoredMessage request : requests) {
                done = done.thenCompose(
                        earlier -> writer.answerRouteRequest(request.message(), () -> !isOver && sure.getAsBoolean()));
            }
            long to = requests.get(requests.size() - 1).commitLogOffset() + 1;
            return done.thenCompose(all -> bookmarks.save(DUTY, Map.of(BOOKMARK + log, to)))
                    .thenApply(saved -> to);
        }

        private @Nullable Void failed(Throwable fault) {
            if (!isOver) {
                LOG.warn("duty={} route requests are not answered: {}", DUTY, fault.toString());
            }
            return null;
        }

        CompletionStage<Void> end() {
            isOver = true;
            if (interest != null) {
                interest.close();
            }
            return reading == null ? CompletableFuture.completedStage(null) : reading;
        }
    }

    /** The next requests from a position on; empty only if the gateway knows of none. */
    private static CompletionStage<List<StoredMessage>> read(SharedQueue queue, long position) {
        return queue.locate(position).thenCompose(offset -> readAt(queue, offset));
    }

    private static CompletionStage<List<StoredMessage>> readAt(SharedQueue queue, long offset) {
        MessageWindow window = queue.window();
        if (offset >= window.first()) {
            return CompletableFuture.completedStage(LongStream.range(offset, Math.min(offset + SLICE, window.end()))
                    .mapToObj(window::get)
                    .toList());
        }
        return queue.fetch(offset, SLICE)
                .thenCompose(slice -> slice.messages().isEmpty() && slice.next() > offset
                        ? readAt(queue, slice.next())
                        : CompletableFuture.completedStage(slice.messages()));
    }
}
