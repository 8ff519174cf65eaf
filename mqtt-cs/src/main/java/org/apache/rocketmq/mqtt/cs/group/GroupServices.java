// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import io.netty.util.concurrent.EventExecutor;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.deliver.EventLoopDelivery;
import org.apache.rocketmq.mqtt.cs.persist.CommitTimer;

/**
 * What the groups of one event loop need from their gateway. Event loop only.
 *
 * @param delays logs why the members of a group wait
 */
public record GroupServices(
        EventExecutor executor,
        ConnectSettings settings,
        Ports ports,
        EventLoopDelivery delivery,
        CommitTimer commits,
        GroupClaim.Factory claims,
        BiConsumer<GroupName, String> delays,
        QueuePorts ofQueues) {

    public Host host() {
        return delivery.host();
    }

    long nanoTime() {
        return executor.ticker().nanoTime();
    }
}
