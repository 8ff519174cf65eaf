// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Publishes due wills a few at a time, so that the event loop serves its connections in between. The store of wills
 * limits how many it reports. Owned by that event loop.
 */
final class DueWillQueue {

    static final int AT_ONCE = 8;

    private final EventExecutor loop;
    private final Consumer<DueWill> publisher;
    private final ArrayDeque<DueWill> waiting = new ArrayDeque<>();
    private boolean isPlanned;

    DueWillQueue(EventExecutor loop, Consumer<DueWill> publisher) {
        this.loop = loop;
        this.publisher = publisher;
    }

    /** Any thread. */
    void add(DueWill will) {
        PortCall.execute(loop, () -> {
            waiting.addLast(will);
            plan();
        });
    }

    /**
     * Unlike other tasks, a scheduled task runs only after the loop has read from its sockets again. Otherwise the
     * clients of the loop would wait for all wills of a dead node.
     * See {@code DueWillQueueTest#theEventLoopDoesOtherWorkAfterAFewWills}.
     */
    private void plan() {
        if (!isPlanned && !waiting.isEmpty() && !loop.isShuttingDown()) { // otherwise another node gets the wills
            isPlanned = true;
            Future<?> _ = loop.schedule(this::publishSome, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void publishSome() {
        isPlanned = false;
        for (int i = 0; i < AT_ONCE && !waiting.isEmpty(); i++) {
            publisher.accept(waiting.removeFirst());
        }
        plan();
    }
}
