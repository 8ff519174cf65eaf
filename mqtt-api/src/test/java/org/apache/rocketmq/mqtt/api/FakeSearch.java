// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;

/** Messages that a test adds. All are in each light queue. */
final class FakeSearch implements MessageSearch {

    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    final List<String> closed = new CopyOnWriteArrayList<>();

    @Override
    public Optional<String> keyThatOpens(String firstLevel) {
        return closed.contains(firstLevel) ? Optional.of("openTopics") : Optional.empty();
    }

    /** In the order of their times. */
    void add(String id, Message message, long storedAtMillis) {
        entries.add(0, new Entry(id, message, "b", storedAtMillis, null));
    }

    @Override
    public CompletionStage<Page> ofTopic(TopicName topic, long beforeMillis, int most) {
        return page(
                entries.stream()
                        .filter(each -> each.message().topic().equals(topic)
                                && !each.id().startsWith("dispatch")),
                beforeMillis,
                most);
    }

    @Override
    public CompletionStage<Page> inQueue(QueueName queue, long beforeMillis, int most) {
        return page(
                entries.stream()
                        .filter(each -> each.id().startsWith("dispatch")
                                || each.message().topic().firstLevel().equals("a")),
                beforeMillis,
                most);
    }

    private static CompletionStage<Page> page(Stream<Entry> all, long beforeMillis, int most) {
        List<Entry> older =
                all.filter(each -> each.storedAtMillis() < beforeMillis).toList();
        long from = older.size() > most ? older.get(most - 1).storedAtMillis() : 0;
        return CompletableFuture.completedStage(new Page(
                older.stream().filter(each -> each.storedAtMillis() >= from).toList(), from, List.of()));
    }
}
