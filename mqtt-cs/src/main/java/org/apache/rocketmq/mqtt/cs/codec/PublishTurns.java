// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Meters;

/**
 * Lets an event loop finish messages before it begins further ones. It takes {@value #PER_TURN} PUBLISH packets, and then
 * polls its sockets again. Without that, the answers of brokers and the acknowledgements of subscribers would wait for
 * the messages of all clients, in each step of each message. The other publishers wait in line, and their further bytes
 * stay in their sockets. Event loop only.
 */
public final class PublishTurns {
    static final int PER_TURN = 128;

    private final EventExecutor loop;
    private final Meters.Counter waits;
    private final ArrayDeque<InboundDecoder> waiting = new ArrayDeque<>();
    private int left = PER_TURN;

    public PublishTurns(EventExecutor loop, Meters meters) {
        this.loop = loop;
        this.waits = meters.counter("mqtt_publish_waits");
    }

    /** Returns false if the client has to wait for {@link InboundDecoder#takeTurn}. */
    boolean tryTake(InboundDecoder client) {
        if (left == 0) {
            waiting.add(client);
            waits.increment();
            return false;
        }
        if (--left == 0) { // unlike other tasks, a scheduled one lets the loop poll first
            Future<?> _ = loop.schedule(this::nextTurn, 0, TimeUnit.NANOSECONDS);
        }
        return true;
    }

    private void nextTurn() {
        left = PER_TURN;
        while (left > 0 && !waiting.isEmpty()) {
            waiting.remove().takeTurn();
        }
    }
}
