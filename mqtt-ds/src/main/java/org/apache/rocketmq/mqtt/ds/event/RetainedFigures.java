// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/**
 * Adds the present figures of the cluster to the retained messages that a new subscriber gets. They are not stored:
 * that would write them to the Raft log every few seconds. Safe for any thread.
 *
 * @param figures texts by topic, without {@link SystemTopics#FIGURES}
 */
record RetainedFigures(RetainedStore store, Supplier<CompletionStage<Map<String, String>>> figures)
        implements RetainedStore {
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
        CompletionStage<Page> stored = store.find(filter, after, maxBytes, asOf);
        return after == null && FiguresPublisher.isForFigures(filter)
                ? stored.thenCombine(figures.get(), (page, texts) -> withFigures(page, texts, filter))
                : stored;
    }

    private static Page withFigures(Page page, Map<String, String> texts, TopicFilter filter) {
        List<Message> messages = new ArrayList<>(page.messages());
        texts.forEach((name, text) -> {
            TopicName topic = new TopicName(SystemTopics.FIGURES + name);
            if (filter.matches(topic)) {
                messages.add(new Message(topic, Payload.ofUtf8(text), Qos.AT_MOST_ONCE, true, null));
            }
        });
        return new Page(messages, page.next(), page.revision());
    }
}
