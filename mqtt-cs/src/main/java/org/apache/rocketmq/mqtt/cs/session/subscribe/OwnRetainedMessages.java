// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/** The retained messages without those that address other clients. An empty page may have a next one. Any thread. */
record OwnRetainedMessages(RetainedStore store, ClientId client) implements RetainedStore {

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        return store.put(message, origin, precedence);
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return store.sequenceOf(topic);
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        return store.find(filter, after, maxBytes, asOf)
                .thenApply(page -> new Page(
                        page.messages().stream().filter(this::isVisible).toList(), page.next(), page.revision()));
    }

    private boolean isVisible(Message message) {
        ClientId addressee = message.topic().addressee();
        return addressee == null || addressee.equals(client);
    }
}
