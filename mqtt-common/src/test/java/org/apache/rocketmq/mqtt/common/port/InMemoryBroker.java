// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;

/** One broker of an {@link InMemoryMessageStore}. The lock of the store guards it. */
final class InMemoryBroker {

    private static final long BETWEEN_ERAS = 1L << 50;

    private final String name;
    private final int windowSize;
    private final Consumer<QueueName> onAnnounced;
    private final Map<QueueName, InMemoryQueue> queues = new HashMap<>();
    private long commitLogEnd = 1_000;

    InMemoryBroker(String name, int windowSize, Consumer<QueueName> onAnnounced) {
        this.onAnnounced = onAnnounced;
        this.name = name;
        this.windowSize = windowSize;
    }

    private InMemoryQueue newQueue(QueueName queue) {
        return new InMemoryQueue(queue, name, windowSize, () -> onAnnounced.accept(queue));
    }

    String name() {
        return name;
    }

    /** The end of the commit log. */
    long commitLogEnd() {
        return commitLogEnd;
    }

    /** @return the queues to which the message was added */
    List<InMemoryQueue> append(Message message, Collection<QueueName> targets) {
        return append(message, targets, 0);
    }

    List<InMemoryQueue> append(Message message, Collection<QueueName> targets, int attempts) {
        List<InMemoryQueue> written = new ArrayList<>();
        for (QueueName target : targets) {
            InMemoryQueue queue = queues.computeIfAbsent(target, this::newQueue);
            queue.append(message, commitLogEnd, attempts);
            written.add(queue);
        }
        commitLogEnd += message.weight();
        return written;
    }

    /** Adds one entry to each queue, which refers to those of the messages that belong there. */
    List<InMemoryQueue> appendTogether(List<Message> messages, Function<Message, Set<QueueName>> targets) {
        Map<QueueName, List<StoredMessage>> parts = new LinkedHashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            StoredMessage part =
                    new StoredMessage(messages.get(i), -1 - i, commitLogEnd + i, System.currentTimeMillis());
            targets.apply(part.message())
                    .forEach(name -> parts.computeIfAbsent(name, key -> new ArrayList<>())
                            .add(part));
        }
        List<InMemoryQueue> written = new ArrayList<>();
        parts.forEach((name, own) -> {
            InMemoryQueue queue = queues.computeIfAbsent(name, this::newQueue);
            queue.appendParts(own, commitLogEnd + messages.size() - 1);
            written.add(queue);
        });
        commitLogEnd += 100 + messages.size();
        return written;
    }

    Optional<InMemoryQueue> find(QueueName queue) {
        return Optional.ofNullable(queues.get(queue));
    }

    /** Starts a new commit log, at an offset after the old one. The test must empty the queue. */
    void startNewLog(QueueName queue) {
        if (queues.containsKey(queue)) {
            commitLogEnd += BETWEEN_ERAS;
        }
    }
}
