// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;

/** For tests that need no buckets. */
public final class Buckets {

    private Buckets() {}

    /** Its clock stands still, so it stays sure. */
    public static BucketUse unused() {
        BucketUse use = new BucketUse(
                new InMemoryMetadata(new InMemoryRoutes()), "n", new InMemoryRoutes(), null, new DelayedTasks());
        use.poll();
        return use;
    }

    public static QueuePlacement inOwnQueues() {
        return new QueuePlacement(
                () -> LightQueueRoom.AMPLE,
                queue -> {},
                unused(),
                queue -> CompletableFuture.completedStage(false),
                () -> 0,
                new CountingMeters());
    }

    public static LightQueue withBucket(BrokerCalls calls, Broker broker, QueueName name) {
        return withBucket(calls, broker, name, new BucketIndex(calls));
    }

    public static LightQueue withBucket(BrokerCalls calls, Broker broker, QueueName name, BucketIndex index) {
        BucketUse use = unused();
        use.begin();
        return new LightQueue(calls, use, broker, name, (queue, offset, response) -> {}, index);
    }

    public static LightQueue ownQueue(BrokerCalls calls, Broker broker, QueueName name) {
        return new LightQueue(calls, unused(), broker, name, (queue, offset, response) -> {});
    }
}
