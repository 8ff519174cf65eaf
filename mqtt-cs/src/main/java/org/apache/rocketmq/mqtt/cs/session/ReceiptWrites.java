// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.deliver.ReceiptReporter;

/**
 * Stores the receipts of one event loop. They outlast the connection of their client, and a gateway that stops waits for
 * them. Safe for any thread.
 */
final class ReceiptWrites implements ReceiptReporter.Sink {
    private static final int MOST_UNFINISHED = 100_000;

    private final NodeServices node;
    private final EventExecutor loop;
    private final Meters.Counter givenUp;
    private final AtomicInteger unfinished = new AtomicInteger();

    ReceiptWrites(NodeServices node, EventExecutor loop) {
        this.node = node;
        this.loop = loop;
        this.givenUp = node.ports().meters().discard("receipt");
    }

    @Override
    public void report(ClientId client, Message message, Receipts.Outcome outcome) {
        if (unfinished.get() >= MOST_UNFINISHED) {
            givenUp.increment();
            return;
        }
        unfinished.incrementAndGet();

        CompletionStage<Void> _ = node.pendingWrites()
                .add(
                        "receipt of " + client,
                        () -> Retry.on(loop, new Backoff(200, 1_000))
                                .run(failures -> node.devices().receipts().report(client, message, outcome)))
                .whenComplete((done, fault) -> {
                    unfinished.decrementAndGet();
                    givenUp.add(fault == null ? 0 : 1);
                });
    }
}
