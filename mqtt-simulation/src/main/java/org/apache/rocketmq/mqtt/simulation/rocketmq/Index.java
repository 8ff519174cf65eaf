// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageConst;
import org.jspecify.annotations.Nullable;

/** The queues and the key index of one process. They follow the commit log, like RocketMQ's {@code ReputMessageService}. */
final class Index {
    private static final int MOST_AT_ONCE = 8;

    private final BrokerProcess broker;
    private final CommitLog log;
    private final Map<QueueKey, QueueEntries> queues = new HashMap<>();
    private final Map<String, List<StoredMessage>> keys = new HashMap<>();
    private int dispatched;
    private int queued; // lower while RocksDB has entries in its buffer
    private @Nullable StoredMessage lastWithKey;
    private boolean isScheduled;

    Index(BrokerProcess broker) {
        this.broker = broker;
        this.log = broker.server.log;
    }

    /**
     * Indexes the whole log at once, as after a start, a truncation or an election. A controller's truncation leaves the
     * key index as it is, like {@code DefaultMessageStore.truncateDirtyFiles}.
     */
    void rebuild() {
        queues.values().forEach(QueueEntries::clear);
        if (!broker.setup.replication().hasController()) {
            keys.clear();
            lastWithKey = null;
        }
        dispatched = 0;
        queued = 0;
        dispatch(log.count());
        fillQueues();
    }

    /** Call it when more messages may be indexed. */
    void follow() {
        if (!isScheduled && dispatched < broker.confirmed()) {
            isScheduled = true;
            broker.after(broker.group.remaining(BrokerFault.INDEX_LAG) + broker.upToMicros(1_100), this::step);
        }
    }

    private void step() {
        isScheduled = false;
        dispatch(Math.min(broker.confirmed(), dispatched + 1 + broker.random.nextInt(MOST_AT_ONCE)));
        if (broker.setup.rocksDb()) {
            broker.after(broker.upToMicros(2_000), this::fillQueues);
        } else {
            fillQueues();
        }
        follow();
    }

    private void dispatch(int count) {
        while (dispatched < count) {
            StoredMessage message = log.get(dispatched++);
            message.wasShown = true;
            addKey(message, message.properties().getOrDefault(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, ""));
            for (String key : message.properties()
                    .getOrDefault(MessageConst.PROPERTY_KEYS, "")
                    .split(" ", -1)) {
                addKey(message, key);
            }
        }
    }

    /** Skips the offsets before the last key, like {@code IndexService.buildIndex}. */
    private void addKey(StoredMessage message, String key) {
        if (!key.isEmpty() && (lastWithKey == null || message.offset() >= lastWithKey.offset())) {
            keys.computeIfAbsent(message.topic() + '#' + key, first -> new ArrayList<>())
                    .add(message);
            lastWithKey = message;
        }
    }

    private void fillQueues() {
        while (queued < dispatched) {
            StoredMessage message = log.get(queued++);
            for (QueueKey queue : message.queues) {
                open(queue).add(message);
                broker.pulls.arrived(queue, message);
            }
        }
    }

    /** Creates the queue if it is missing, as most requests do. */
    QueueEntries open(QueueKey queue) {
        return queues.computeIfAbsent(queue, first -> new QueueEntries(log.firstOffset(queue)));
    }

    void delete(QueueKey queue) {
        queues.remove(queue);
    }

    boolean has(QueueKey queue) {
        return queues.containsKey(queue) || log.firstOffset(queue) > 0;
    }

    /** Also those that were only asked for. */
    Stream<String> lightQueueNames() {
        return queues.keySet().stream().filter(QueueKey::isLight).map(QueueKey::topic);
    }

    int lightQueues() {
        return (int) queues.entrySet().stream()
                .filter(each -> each.getKey().isLight() && !each.getValue().isEmpty())
                .count();
    }

    List<StoredMessage> withKey(String topic, String key) {
        return keys.getOrDefault(topic + '#' + key, List.of()).stream()
                .filter(log::contains)
                .distinct()
                .toList();
    }

    @Nullable
    StoredMessage lastWithKey() {
        return lastWithKey;
    }

    long behindBytes() {
        return log.endOf(broker.confirmed()) - log.endOf(dispatched);
    }
}
