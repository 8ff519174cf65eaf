// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retains the messages of backend services, and counts them. Any thread. */
final class RetainedMessageWriter {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedMessageWriter.class);

    final RetainedOrder order;
    final ShardWrites writes;
    final Comparison comparison;
    final ServiceReceipts receipts;
    final Meters.Counter stored;
    final Meters.Counter superseded;
    private final Meters.Counter noTopic;

    /** Decides between the retained messages of a service and a client. */
    @FunctionalInterface
    interface Comparison {
        /** Whether the service's message is the later one. Never fails. */
        CompletionStage<Boolean> isLater(Broker broker, MessageExt stored, Message message, Precedence.Rival rival);
    }

    RetainedMessageWriter(
            RetainedOrder order, Comparison comparison, ServiceReceipts receipts, Scheduler scheduler, Meters meters) {
        this.order = order;
        this.comparison = comparison;
        this.receipts = receipts;
        this.superseded = meters.discard("feed_retained_superseded");
        this.writes = new ShardWrites(scheduler, meters.discard("feed_retained_refused"));
        this.stored = meters.counter("mqtt_feed_retained");
        this.noTopic = meters.discard("feed_retained_no_topic");
    }

    /** Null if the message is not to be retained. */
    @Nullable
    Message toRetain(MessageExt received) {
        if (!MessageCodec.isRetained(received)) {
            return null;
        }
        Message message = MessageCodec.decode(received);
        if (message == null) {
            noTopic.increment();
            LOG.warn(
                    "topic={} msgId={} is not retained: it has no valid MQTT topic, or is older than its tenant",
                    received.getTopic(),
                    received.getMsgId());
        }
        return message;
    }

    /** Returns the revision; 0 if the message has none, or is refused for good. */
    CompletionStage<Long> put(RetainedOrder.Write write, Message message, long storedAtMillis, Precedence precedence) {
        return write.put(message, new Origin.Backend(storedAtMillis), precedence)
                .handle((revision, fault) -> {
                    if (fault != null) {
                        writes.onFailure(message, GatewayException.of(fault));
                        return 0L;
                    }
                    return revision;
                });
    }
}
