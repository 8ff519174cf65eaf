// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores retained messages of backend services, one at a time per topic, until the store has them. Any thread. */
final class RetainedMessageWriter {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedMessageWriter.class);

    private final RetainedStore store;
    private final ShardWrites writes;
    private final Meters.Counter stored;
    private final Meters.Counter noTopic;
    private final Map<TopicName, CompletableFuture<Void>> latest = new ConcurrentHashMap<>(); // bounded by the pulls

    RetainedMessageWriter(RetainedStore store, Scheduler scheduler, Meters meters) {
        this.store = store;
        this.writes = new ShardWrites(scheduler, meters.discard("feed_retained_refused"));
        this.stored = meters.counter("mqtt_feed_retained");
        this.noTopic = meters.discard("feed_retained_no_topic");
    }

    /** @return completes when nothing is left to store; fails if the assignment ends before */
    CompletionStage<Void> store(MessageExt received, ShardAssignment assignment) {
        if (!MessageCodec.isRetained(received)) {
            return CompletableFuture.completedStage(null);
        }
        Message message = MessageCodec.decode(received);
        if (message == null) {
            noTopic.increment();
            LOG.warn(
                    "topic={} msgId={} is not retained: it has no valid MQTT topic",
                    received.getTopic(),
                    received.getMsgId());
            return CompletableFuture.completedStage(null);
        }
        TopicName topic = message.topic();
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> before = latest.put(topic, done);
        CompletionStage<Void> earlier = before == null ? CompletableFuture.completedStage(null) : before;
        Origin origin = new Origin.Backend(received.getStoreTimestamp()); // does not replace a newer one
        return earlier.thenCompose(ended -> writes.run(
                        message,
                        assignment,
                        repeated -> store.put(message, origin).thenRun(stored::increment)))
                .whenComplete((put, fault) -> {
                    latest.remove(topic, done);
                    done.complete(null);
                });
    }
}
