// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.jspecify.annotations.Nullable;

/** Finds the levels after a prefix that have retained messages. Skips the rest of a level once it has seen one. */
record RetainedLevels(RetainedStore store) {

    private static final int MAX_QUERIES = 50;
    private static final int PAGE_BYTES = 32 << 10;

    /** Sorts behind the other characters of a topic. */
    private static final String LAST = Character.toString(0x10FFFD);

    /** @param messages those of the levels themselves, by topic */
    record Result(Map<String, TopicLevels.Level> levels, Map<String, MessageView> messages, boolean isComplete) {}

    CompletionStage<Result> find(String prefix, int most, boolean showsPayload) {
        String parent = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        if (!prefix.isEmpty() && TopicName.fault(prefix + LAST) != null) { // such as a prefix with a wildcard
            return CompletableFuture.completedStage(new Result(Map.of(), Map.of(), true));
        }
        Search search = new Search(
                prefix, new TopicFilter(parent + "#"), new TopicLevels(prefix, most), new HashMap<>(), showsPayload);
        return search.from(store, before(prefix, parent), MAX_QUERIES);
    }

    /** A topic just before those with a prefix that ends inside a level; null to begin with the first one. */
    private static @Nullable TopicName before(String prefix, String parent) {
        if (prefix.equals(parent)) {
            return null;
        }
        int last = prefix.codePointBefore(prefix.length());
        String shorter = prefix.substring(0, prefix.length() - Character.charCount(last));
        return Stream.of(shorter + Character.toString(last - 1) + LAST, shorter)
                .filter(text -> TopicName.fault(text) == null)
                .findFirst()
                .map(TopicName::new)
                .orElse(null);
    }

    private record Search(
            String prefix,
            TopicFilter filter,
            TopicLevels levels,
            Map<String, MessageView> messages,
            boolean showsPayload) {

        CompletionStage<Result> from(RetainedStore store, @Nullable TopicName after, int queries) {
            return store.find(filter, after, PAGE_BYTES).thenCompose(page -> {
                page.messages().forEach(this::add);
                TopicName next = page.next();
                boolean isDone = next == null
                        || (!next.value().startsWith(prefix) && next.value().compareTo(prefix) > 0);
                return isDone || queries == 1 || !levels.isComplete()
                        ? CompletableFuture.completedStage(
                                new Result(levels.levels(), messages, isDone && levels.isComplete()))
                        : from(store, behindItsLevel(Objects.requireNonNull(next)), queries - 1);
            });
        }

        private void add(Message message) {
            String topic = message.topic().value();
            levels.add(topic, 1);
            if (topic.startsWith(prefix) && topic.indexOf('/', prefix.length()) < 0) {
                messages.put(topic, MessageView.shortened(message, showsPayload));
            }
        }

        private TopicName behindItsLevel(TopicName topic) {
            int end = topic.value().indexOf('/', prefix.lastIndexOf('/') + 1);
            String behind = topic.value().substring(0, end + 1) + LAST;
            return end < 0 || topic.value().startsWith(behind) || TopicName.fault(behind) != null
                    ? topic
                    : new TopicName(behind);
        }
    }
}
