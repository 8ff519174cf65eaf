// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores empty messages at the offsets that {@linkplain DisplacedEntries copies} occupy, so that RocketMQ drops these instead
 * of real messages. Extra fillers do no harm.
 */
public record OffsetFillers(BrokerCalls calls, String topic, Meters.Counter stored, Meters.Counter displaced)
        implements LightQueue.PullListener {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetFillers.class);
    private static final long TIMEOUT_MILLIS = 3_000;
    private static final int BATCH = 200;
    private static final int MOST = 10_000;
    private static final Payload BODY = Payload.of(new byte[] {0});

    @Override
    public void onPulled(QueueAddress queue, long offset, PullResponse response) {
        long at = response.firstFrom(offset);
        long lag = 0; // of the offset that the broker will assign next, behind the end of the queue
        for (MessageExt entry : response.messages()) {
            lag = lagAfter(queue, entry, at++, lag);
        }
        if (lag > 0 && at == response.max() && queue.broker().takesMessages()) {
            long count = lag;
            store(queue, count).exceptionally(fault -> {
                LOG.warn(
                        "queue={} RocketMQ may drop the next {} messages, fillers failed: {}",
                        queue,
                        count,
                        fault.toString());
                return null;
            });
        }
    }

    /** Messages name the offset that the broker assigned, copies that of the original: they were not counted. */
    private long lagAfter(QueueAddress queue, MessageExt entry, long offset, long before) {
        if (isFiller(entry)) {
            return 0;
        }
        long assigned = MessageCodec.offsetIn(entry, queue.topic());
        if (assigned < 0) {
            return before;
        }
        if (MessageCodec.mayHaveCopiedOffsets(entry)) { // DisplacedEntries has dealt with those outside feeds
            return assigned != offset && LmqNames.isOfNode(queue.topic()) ? before + 1 : before;
        }
        long lag = Math.max(0, offset - assigned);
        if (lag < before && !LmqNames.isOfNode(queue.topic())) {
            displaced.add(before - lag);
            LOG.warn(
                    "queue={} offset={} copies of consumers took the offsets of {} messages: RocketMQ lost them, unless they were fillers",
                    queue,
                    offset,
                    before - lag);
        }
        return lag;
    }

    /** @param count number of messages that the broker would drop */
    CompletionStage<Void> store(QueueAddress queue, long count) {
        if (count > MOST) {
            LOG.error(
                    "queue={} begins with a copy of a consumer: RocketMQ drops the next {} messages. Delete the queue",
                    queue,
                    count);
            return CompletableFuture.completedStage(null);
        }
        QueueAddress address = new QueueAddress(queue.broker(), topic, 0);
        List<CompletionStage<Void>> sends = LongStream.range(0, Math.min(count, BATCH))
                .mapToObj(number -> calls.sends()
                        .send(address, new Content(properties(queue.topic()), BODY), TIMEOUT_MILLIS)
                        .thenAccept(response -> {
                            if (!response.isStored()) {
                                throw new GatewayException(Category.RETRY, response.detail());
                            }
                            stored.increment();
                        }))
                .toList();
        return Stages.all(sends)
                .thenCompose(
                        done -> count > BATCH ? store(queue, count - BATCH) : CompletableFuture.completedStage(null));
    }

    private Map<String, String> properties(String queue) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(MessageProperties.UNIQUE_KEY, calls.newKey());
        properties.put(MessageProperties.GATEWAY, "1");
        properties.put(MessageProperties.TOPIC, Reference.NO_TOPIC);
        properties.put(MessageProperties.DISPATCH_LIST, queue);
        return properties;
    }

    public static boolean isFiller(MessageExt stored) {
        return MessageCodec.isFromGateway(stored)
                && Reference.NO_TOPIC.equals(stored.getUserProperty(MessageProperties.TOPIC))
                && Reference.sizeOf(stored) == 0;
    }
}
