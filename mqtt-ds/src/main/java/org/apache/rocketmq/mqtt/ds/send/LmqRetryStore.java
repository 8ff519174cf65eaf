// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;

/**
 * Stores unacknowledged messages in the client's retry queue or dead-letter queue, and those that an operator delivers
 * again in its direct queue, in order per topic. Any thread.
 */
public final class LmqRetryStore implements RetryStore, Redelivery {

    private static final int MAX_REASON = 1_000;

    private final LmqMessageStore store;
    private final Meters.Counter setAside;
    private final Meters.Counter buried;

    public LmqRetryStore(LmqMessageStore store, Meters meters) {
        this.store = store;
        this.setAside = meters.counter("mqtt_retry_set_aside");
        this.buried = meters.counter("mqtt_retry_buried");
    }

    @Override
    public CompletionStage<Void> setAside(ClientId client, Message message, int attempt) {
        if (attempt < 1) {
            throw new IllegalArgumentException("attempt: " + attempt + " (expected: >= 1)");
        }
        setAside.increment();
        return store.storeFor(
                client,
                message,
                LmqNames.ofRetryQueue(client),
                Map.of(MessageProperties.ATTEMPTS, Integer.toString(attempt)));
    }

    @Override
    public CompletionStage<Void> bury(ClientId client, Message message, String reason) {
        buried.increment();
        return store.storeFor(
                client,
                message,
                LmqNames.ofDeadLetterQueue(client),
                Map.of(MessageProperties.DEAD_REASON, propertyText(reason)));
    }

    @Override
    public CompletionStage<Void> deliverAgain(ClientId client, Message message) {
        return store.storeFor(client, message, LmqNames.ofDirectQueue(client), Map.of(MessageProperties.ATTEMPTS, "1"));
    }

    /** Replaces control characters, which separate properties in RocketMQ. */
    private static String propertyText(String text) {
        String printable = PlainText.of(text, ' ').strip();
        return printable.isEmpty() ? "-" : printable.substring(0, Math.min(printable.length(), MAX_REASON));
    }
}
