// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedLevels;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedTopics;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;

/**
 * Shared by all shards. {@code allowed} tests whether a topic may be read, {@code direct} whether backend services may
 * address single clients there. {@code owner} runs tasks on the scheduler's thread, which owns the state.
 */
record BackendContext(
        Cluster cluster,
        SubscribedLevels levels,
        Bookmarks bookmarks,
        Scheduler scheduler,
        Executor owner,
        SubscribedTopics subscribed,
        AgreedStartPoints starts,
        Predicate<String> allowed,
        Predicate<String> direct,
        BackendMessageHandler routedHandler,
        BackendMessageHandler directHandler,
        PullTerms pullTerms) {

    /**
     * How queues are pulled. Warnings are limited by broker or by kind, since an outage concerns many queues.
     *
     * @param bytesInBatches see {@link BatchLimit}
     */
    record PullTerms(
            long holdMillis,
            Meters.Counter pulls,
            Meters.Counter failures,
            Meters.Counter skipped,
            Meters.Counter expired,
            LogThrottle warnings,
            AtomicLong bytesInBatches) {

        /** @param kind of the pulls, in their metric */
        static PullTerms of(long holdMillis, String kind, Meters meters, LogThrottle warnings) {
            return new PullTerms(
                    holdMillis,
                    meters.counter("mqtt_pulls", "kind", kind),
                    meters.counter("mqtt_feed_failures"),
                    meters.discard("feed_not_handled"),
                    meters.discard("feed_expired"),
                    warnings,
                    new AtomicLong());
        }
    }
}
