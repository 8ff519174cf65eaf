// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.apache.rocketmq.mqtt.cs.codec.PublishTurns;
import org.apache.rocketmq.mqtt.cs.deliver.DeliverySettings;
import org.apache.rocketmq.mqtt.cs.deliver.EventLoopDelivery;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.guard.PublishThrottle;
import org.apache.rocketmq.mqtt.cs.memory.OutputScheduler;
import org.apache.rocketmq.mqtt.cs.persist.CommitTimer;
import org.apache.rocketmq.mqtt.cs.session.connection.BrokenLinks;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingFlushes;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;

/** What the sessions of one event loop share. Event loop only. */
public record EventLoopServices(
        NodeServices node,
        EventExecutor executor,
        EventLoopDelivery delivery,
        FrameCache frames,
        OutputScheduler outputs,
        PendingRequests.OfLoop pendingRequests,
        CommitTimer commits,
        PendingFlushes flushes,
        PublishTurns turns,
        PublishThrottle throttle,
        IncompletePackets incompletePackets,
        ConnectQueue connects,
        BrokenLinks brokenLinks) {

    public EventLoopServices(NodeServices node, EventExecutor executor) {
        this(
                node,
                executor,
                new EventLoopDelivery(
                        node.host(),
                        DeliverySettings.of(node.settings()),
                        new EventLoopDelivery.Stores(
                                node.ports().queues(),
                                node.events().reporting(node.ports().retries()),
                                node.ports().sessions(),
                                node.devices().replays(),
                                new ReceiptWrites(node, executor),
                                node.cache(),
                                node.ports().nodes()),
                        node.devices().backlogs(),
                        node.ports().tracer(),
                        node.deliveryMeters(),
                        executor),
                new FrameCache(),
                new OutputScheduler(node.cache(), executor, node.ports().meters()),
                new PendingRequests.OfLoop(node.settings()),
                new CommitTimer(node.ports().sessions(), executor, node.settings()),
                new PendingFlushes(executor),
                new PublishTurns(executor, node.ports().meters()),
                node.overload().throttle(executor),
                IncompletePackets.ofOneLoop(
                        node.settings().eventLoops(), node.settings().maxPacketSize()),
                new ConnectQueue(executor, node.meters().waitingConnects::add),
                new BrokenLinks(executor));
    }

    /** For sessions that belong to no client. */
    public GroupServices forGroups() {
        return GroupOwnership.servicesOf(this);
    }

    /** To be called after the last session has ended. */
    public void close() {
        brokenLinks.close();
        delivery.close();
        frames.close();
    }
}
