// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.jspecify.annotations.Nullable;

/** The messages on the disk of a server, and the next offset of each queue. It outlives the processes. */
final class CommitLog {
    private final BrokerAge age;
    private final List<StoredMessage> messages = new ArrayList<>();
    private final Map<Long, StoredMessage> byOffset = new HashMap<>();
    private final Map<QueueKey, Long> appended = new HashMap<>();
    private final Set<QueueKey> deleted = new HashSet<>();
    private List<EpochEntry> epochs;
    private int flushed;
    private long start;

    CommitLog(BrokerAge age) {
        this.age = age;
        this.start = age.logOffset();
        this.epochs = age.epoch() == 0 ? List.of() : List.of(new EpochEntry(age.epoch(), 0));
    }

    int count() {
        return messages.size();
    }

    StoredMessage get(int number) {
        return messages.get(number);
    }

    List<StoredMessage> from(int number) {
        return List.copyOf(messages.subList(number, count()));
    }

    @Nullable
    StoredMessage at(long offset) {
        return byOffset.get(offset);
    }

    boolean contains(StoredMessage message) {
        return message.equals(at(message.offset()));
    }

    long end() {
        return endOf(count());
    }

    /** The offset behind so many messages. */
    long endOf(int count) {
        return count == 0 ? age.logOffset() : get(count - 1).end();
    }

    long firstOffset(QueueKey queue) {
        return deleted.contains(queue) ? 0 : age.firstOffsetOf(queue);
    }

    long nextOffset(QueueKey queue) {
        return firstOffset(queue) + appended.getOrDefault(queue, 0L);
    }

    void append(StoredMessage message) {
        messages.add(message);
        byOffset.put(message.offset(), message);
        message.queues.forEach(queue -> appended.merge(queue, 1L, Long::sum));
    }

    void delete(QueueKey queue, boolean hasExpired) {
        appended.remove(queue);
        deleted.add(queue);
        for (StoredMessage each : messages) {
            if (hasExpired && each.queues.contains(queue)) {
                start = Math.max(start, each.end());
            }
        }
    }

    /** Only reported: the model keeps all messages. */
    long start() {
        return start;
    }

    void flush() {
        flushed = count();
    }

    long unflushedBytes() {
        return end() - endOf(flushed);
    }

    void loseUnflushed() {
        truncate(flushed);
    }

    /** Removes the messages that the master does not have. */
    void truncateLike(List<StoredMessage> ofMaster) {
        int common = Math.min(count(), ofMaster.size());
        while (common > 0 && !get(common - 1).equals(ofMaster.get(common - 1))) {
            common--;
        }
        truncate(common);
    }

    private void truncate(int kept) {
        while (count() > kept) {
            StoredMessage last = messages.remove(count() - 1);
            byOffset.remove(last.offset());
            last.queues.forEach(queue -> appended.merge(queue, -1L, Long::sum));
        }
        flushed = Math.min(flushed, kept);
        adopt(epochs);
    }

    List<EpochEntry> epochs() {
        return epochs;
    }

    /** Keeps the epochs that this log has reached. */
    void adopt(List<EpochEntry> all) {
        epochs = all.stream().filter(each -> each.getStartOffset() <= end()).toList();
    }

    /** @param epoch counts the elections of this run */
    void beginEpoch(int epoch) {
        List<EpochEntry> all = new ArrayList<>(epochs);
        if (!all.isEmpty()) {
            EpochEntry last = all.remove(all.size() - 1);
            all.add(new EpochEntry(last.getEpoch(), last.getStartOffset(), end()));
        }
        all.add(new EpochEntry(age.epoch() + epoch, end()));
        adopt(all);
    }
}
