// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.event;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.RetryStore;

/** Reports each message that the store has moved to a dead-letter queue. Safe for any thread. */
public record DeadLetterReporter(RetryStore store, BiConsumer<ClientId, DeadLetter> listener) implements RetryStore {

    @Override
    public CompletionStage<Void> setAside(ClientId client, Message message, int attempt) {
        return store.setAside(client, message, attempt);
    }

    @Override
    public CompletionStage<Void> bury(ClientId client, Message message, String reason) {
        return store.bury(client, message, reason)
                .thenRun(() -> listener.accept(client, new DeadLetter(message.topic(), message.qos(), reason)));
    }
}
