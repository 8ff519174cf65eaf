// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.subscription;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;

/**
 * Receives the new messages of a topic filter without a session. Reads only what this gateway has in memory, so that it
 * never delays subscribers; what is not there any more is counted. Safe for any thread.
 */
public final class FilterWatch implements QueueListener, AutoCloseable {

    private final TopicFilter filter;
    private final RouteTable routes;
    private final StartPoint from;
    private final Consumer<StoredMessage> onMessage;
    private final LongConsumer onMissed;
    private final Map<String, Position> positionByBroker = new HashMap<>(); // guarded by this
    private final Interest interest;
    private boolean isClosed; // guarded by this

    /**
     * Where to continue.
     *
     * @param mark commit log offset, which stays valid in a new generation
     */
    private record Position(long generation, long offset, long mark) {}

    private FilterWatch(
            TopicFilter filter,
            RouteTable routes,
            LightQueues queues,
            StartPoint from,
            Consumer<StoredMessage> onMessage,
            LongConsumer onMissed) {
        this.filter = filter;
        this.routes = routes;
        this.from = from;
        this.onMessage = onMessage;
        this.onMissed = onMissed;
        // The listener needs little time, and must not depend on a thread pool that refuses tasks.
        this.interest = queues.watch(queues.queueOf(filter), from, this, Runnable::run);
    }

    /**
     * Completes when all new messages are received.
     *
     * @param onMessage must be quick
     * @param onMissed gets a number of messages
     */
    static CompletionStage<FilterWatch> open(
            TopicFilter filter,
            RouteTable routes,
            LightQueues queues,
            Consumer<StoredMessage> onMessage,
            LongConsumer onMissed) {
        return routes.add(filter)
                .thenCompose(added -> queues.startPoint(filter).handle((from, fault) -> {
                    if (fault != null) {
                        routes.remove(filter);
                        throw new CompletionException(fault);
                    }
                    return new FilterWatch(filter, routes, queues, from, onMessage, onMissed);
                }));
    }

    @Override
    public synchronized void onNews(SharedQueue queue) {
        MessageWindow window = queue.window();
        Position last = positionByBroker.get(queue.broker());
        long mark = last == null ? from.at(queue.broker()) : last.mark;
        long next = last != null && last.generation == window.generation() ? last.offset : window.firstFrom(mark);
        if (next < window.first()) {
            onMissed.accept(window.first() - next);
            next = window.first();
        }
        for (; next < window.end(); next++) {
            StoredMessage message = window.get(next);
            if (message.isDeliverable()) {
                onMessage.accept(message);
            }
            for (StoredMessage part : message.parts()) {
                if (part.commitLogOffset() >= mark) {
                    onMessage.accept(part);
                }
            }
            mark = message.commitLogOffset() + 1;
        }
        positionByBroker.put(queue.broker(), new Position(window.generation(), next, mark));
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            interest.close();
            routes.remove(filter);
        }
    }
}
