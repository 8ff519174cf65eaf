// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/** The next offset of each queue of a shard. Owned by the scheduler's thread; readers only call {@link #move}. */
final class ShardCheckpoints {

    static final String PREFIX = "feed/";

    /** The checkpoint of a queue that was not read yet. In the metadata, it removes the checkpoint. */
    static final long NONE = -1;

    private static final String FIRST_ENTRY = "/first";

    private final Map<String, Checkpoint> current = new LinkedHashMap<>();
    private final Map<String, Long> saved = new LinkedHashMap<>();

    /** Takes over the checkpoints of the previous assignment: those among {@code found} of the shard's topics. */
    void load(Map<String, Long> found, String handler, Predicate<String> topics) {
        found.forEach((name, offset) -> {
            if (isOf(handler, topics, name)) {
                boolean isFirstEntry = name.endsWith(FIRST_ENTRY);
                Checkpoint checkpoint = current.computeIfAbsent(
                        isFirstEntry ? name.substring(0, name.lastIndexOf('/')) : name, first -> new Checkpoint());
                if (isFirstEntry) {
                    checkpoint.firstEntry = offset;
                } else {
                    checkpoint.next = offset;
                }
                saved.put(name, offset);
            }
        });
    }

    /** From now on, an earlier reader of the queue has no effect. */
    Checkpoint open(String handler, QueueAddress queue) {
        String name = nameOf(handler, queue);
        Checkpoint opened = new Checkpoint();
        Checkpoint before = current.put(name, opened);
        if (before != null) {
            opened.next = before.toSave();
            opened.firstEntry = before.firstEntry;
        }
        return opened;
    }

    boolean has(String handler, QueueAddress queue) {
        Checkpoint checkpoint = current.get(nameOf(handler, queue));
        return checkpoint != null && checkpoint.next != NONE;
    }

    private static String nameOf(String handler, QueueAddress queue) {
        return prefix(handler) + queue.topic() + '/' + queue.broker().name() + '/' + queue.queueId();
    }

    /** A save has all these changes or none, because a reference can name messages of several queues. Any thread. */
    synchronized void move(List<Checkpoint> opened, long generationBase, long[] offsets) {
        for (int i = 0; i < offsets.length; i++) {
            opened.get(i).next = generationBase + offsets[i];
        }
    }

    Set<String> topics(String handler) {
        return current.keySet().stream()
                .filter(name -> name.startsWith(prefix(handler)))
                .map(name -> topicOf(handler, name))
                .collect(Collectors.toSet());
    }

    /** Deletes checkpoints with the next save. */
    void delete(String handler, Predicate<String> topics) {
        current.keySet().removeIf(name -> isOf(handler, topics, name));
    }

    /** Removes the checkpoints of a topic without readers. The next save neither writes nor deletes them. */
    Map<String, Checkpoint> take(String handler, String topic) {
        Map<String, Checkpoint> taken = new LinkedHashMap<>(current);
        taken.keySet().removeIf(name -> !isOf(handler, topic::equals, name));
        current.keySet().removeAll(taken.keySet());
        saved.keySet().removeAll(bookmarksOf(taken));
        return taken;
    }

    static Set<String> bookmarksOf(Map<String, Checkpoint> taken) {
        return taken.keySet().stream()
                .flatMap(name -> Stream.of(name, name + FIRST_ENTRY))
                .collect(Collectors.toSet());
    }

    /** Whether the next save would stay behind a reader. */
    boolean hasUnsafeCopies() {
        return current.values().stream().anyMatch(each -> each.firstUnsafe.getAsLong() != Long.MAX_VALUE);
    }

    /** Adds checkpoints from {@link #take} again; the next save writes them. */
    void restore(Map<String, Checkpoint> taken) {
        current.putAll(taken);
    }

    private static boolean isOf(String handler, Predicate<String> topics, String name) {
        return name.startsWith(prefix(handler)) && topics.test(topicOf(handler, name));
    }

    private static String topicOf(String handler, String name) {
        int start = prefix(handler).length();
        int end = name.indexOf('/', start);
        return name.substring(start, end < 0 ? name.length() : end);
    }

    private static String prefix(String handler) {
        return PREFIX + handler + '/';
    }

    synchronized Map<String, Long> unsaved() {
        Map<String, Long> changes = new HashMap<>();
        saved.keySet().forEach(name -> changes.put(name, NONE));
        current.forEach((name, each) -> {
            changes.put(name, each.toSave());
            changes.put(name + FIRST_ENTRY, each.firstEntry);
        });
        changes.entrySet().removeIf(entry -> entry.getValue().equals(saved.getOrDefault(entry.getKey(), NONE)));
        return changes;
    }

    /** @param changes result of {@link #unsaved} that the metadata has stored */
    void saved(Map<String, Long> changes) {
        saved.putAll(changes);
        saved.keySet().retainAll(bookmarksOf(current));
    }
}
