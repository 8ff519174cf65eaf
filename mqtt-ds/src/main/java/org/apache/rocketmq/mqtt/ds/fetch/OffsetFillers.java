// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.format.CopyTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps RocketMQ 5.5 from losing messages after dead letters. If the original was the first message, or the queue was
 * deleted since, the broker does not count a dead letter in its light queue. It assigns the same offset to the next
 * message, and drops that one: a filler, which is stored first. Extra fillers do no harm.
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
            store(queue, lag);
        }
    }

    /** Messages name the offset that the broker assigned, dead letters that of the original: they were not counted. */
    private long lagAfter(QueueAddress queue, MessageExt entry, long offset, long before) {
        if (isFiller(entry)) {
            return 0;
        }
        long assigned = MessageCodec.offsetIn(entry, queue.topic());
        if (assigned < 0) {
            return before;
        }
        if (CopyTopics.contain(entry.getTopic())) {
            return assigned == offset ? before : before + 1;
        }
        long lag = Math.max(0, offset - assigned);
        if (lag < before) {
            displaced.add(before - lag);
            LOG.warn(
                    "queue={} offset={} dead letters took the offsets of {} messages: RocketMQ lost them, unless they were fillers",
                    queue,
                    offset,
                    before - lag);
        }
        return lag;
    }

    /** @param count number of messages that the broker would drop */
    private void store(QueueAddress queue, long count) {
        if (count > MOST) {
            LOG.error(
                    "queue={} was deleted and has a dead letter since: RocketMQ drops the next {} messages. Delete the queue again",
                    queue,
                    count);
            return;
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
        Stages.all(sends).whenComplete((done, fault) -> {
            if (fault != null) {
                LOG.warn(
                        "queue={} RocketMQ may drop the next {} messages after dead letters, fillers failed: {}",
                        queue,
                        count,
                        fault.toString());
            } else if (count > BATCH) {
                store(queue, count - BATCH);
            }
        });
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
