// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.apache.rocketmq.mqtt.cs.deliver.EventLoopDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.ReceiptReporter;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.guard.PublishThrottle;
import org.apache.rocketmq.mqtt.cs.persist.CommitTimer;

/** What the sessions of one event loop share. Event loop only. */
public record EventLoopServices(
        NodeServices node,
        EventExecutor executor,
        EventLoopDelivery delivery,
        FrameCache frames,
        PendingRequests.OfLoop pendingRequests,
        CommitTimer commits,
        PendingFlushes flushes,
        PublishThrottle throttle,
        IncompletePackets incompletePackets) {

    public EventLoopServices(NodeServices node, EventExecutor executor) {
        this(
                node,
                executor,
                new EventLoopDelivery(
                        node.settings(),
                        new EventLoopDelivery.Stores(
                                node.ports().queues(),
                                node.events().reporting(node.ports().retries()),
                                node.ports().sessions(),
                                node.devices().replays(),
                                receiptsOf(node, executor)),
                        node.ports().tracer(),
                        node.deliveryMeters(),
                        executor),
                new FrameCache(),
                new PendingRequests.OfLoop(node.settings()),
                new CommitTimer(node.ports().sessions(), executor, node.settings()),
                new PendingFlushes(executor),
                node.overload().throttle(executor),
                IncompletePackets.ofOneLoop(
                        node.settings().eventLoops(), node.settings().maxPacketSize()));
    }

    /** A receipt outlasts the connection of its client, and a gateway that stops waits for it. */
    private static ReceiptReporter.Sink receiptsOf(NodeServices node, EventExecutor executor) {
        return (client, message, outcome) -> {
            CompletionStage<Void> unused = node.pendingWrites()
                    .add(
                            "receipt of " + client,
                            () -> Retry.untilDone(
                                    executor,
                                    Duration.ofSeconds(1),
                                    failures -> node.devices().receipts().report(client, message, outcome)));
        };
    }

    /** For sessions that belong to no client. */
    public GroupServices forGroups() {
        return GroupOwnership.servicesOf(this);
    }

    /** To be called after the last session has ended. */
    public void close() {
        delivery.close();
        frames.close();
    }
}
