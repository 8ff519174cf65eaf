// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.jspecify.annotations.Nullable;

/**
 * Agrees with the other nodes on the start point of each topic: the first node to need one saves it. A counter beside
 * it changes with every use, so that a node deletes only an unused one. Any thread.
 */
public record AgreedStartPoints(Bookmarks bookmarks) {

    /** Stands for all topics of a namespace: the local key of filters that start with a wildcard. */
    public static final String ALL = "*";

    private static final String PREFIX = "feed/from/";
    private static final long ABSENT = -1;

    /** The key for all topics in the namespace of a topic. */
    public static String allBeside(String topic) {
        return Namespaces.beside(topic, ALL);
    }

    public static boolean isAll(String key) {
        return key.endsWith(ALL);
    }

    /** Counts this use. The proposal becomes the start point if there is none. Fails if the metadata is away. */
    public CompletionStage<StartPoint> agree(String handler, String topic, StartPoint proposal) {
        String counter = prefix(handler, topic);
        Map<String, Long> entries = new HashMap<>();
        entries.put(counter, 1L);
        proposal.marks().forEach((broker, mark) -> entries.put(counter + broker, mark));
        return bookmarks
                .saveIf(Map.of(counter, ABSENT), entries)
                .thenCompose(
                        first -> first ? CompletableFuture.completedStage(proposal) : use(handler, topic, proposal));
    }

    private CompletionStage<StartPoint> use(String handler, String topic, StartPoint proposal) {
        String counter = prefix(handler, topic);
        return bookmarks.load(counter).thenCompose(found -> {
            Long uses = found.get(counter);
            if (uses == null) {
                return agree(handler, topic, proposal); // it was just deleted
            }
            return bookmarks
                    .saveIf(Map.of(counter, uses), Map.of(counter, uses + 1))
                    .thenCompose(done -> done
                            ? CompletableFuture.completedStage(marks(found, counter))
                            : use(handler, topic, proposal));
        });
    }

    public CompletionStage<Map<String, Long>> load(String handler, String topic) {
        return bookmarks.load(prefix(handler, topic));
    }

    /** False, and deletes nothing, if a node has used the start point, or that of all topics, since {@link #load}. */
    public CompletionStage<Boolean> delete(
            String handler, String topic, Map<String, Long> loaded, Collection<String> checkpoints) {
        Map<String, Long> expected = new HashMap<>();
        expected.put(prefix(handler, allBeside(topic)), ABSENT);
        String counter = prefix(handler, topic);
        expected.put(counter, loaded.getOrDefault(counter, ABSENT));
        Map<String, Long> removals = new HashMap<>();
        loaded.keySet().forEach(name -> removals.put(name, ABSENT));
        checkpoints.forEach(name -> removals.put(name, ABSENT));
        return removals.isEmpty() ? CompletableFuture.completedStage(true) : bookmarks.saveIf(expected, removals);
    }

    /** All start points of a handler among loaded entries, by topic. */
    public static Map<String, StartPoint> in(Map<String, Long> loaded, String handler) {
        String prefix = PREFIX + handler + '/';
        Map<String, Map<String, Long>> byTopic = new HashMap<>();
        loaded.forEach((name, value) -> {
            int end = name.startsWith(prefix) ? name.indexOf('/', prefix.length()) : -1;
            if (end >= 0) {
                byTopic.computeIfAbsent(name.substring(prefix.length(), end), first -> new HashMap<>())
                        .put(name, value);
            }
        });
        Map<String, StartPoint> starts = new HashMap<>();
        byTopic.forEach((topic, entries) -> {
            String counter = prefix(handler, topic);
            if (entries.containsKey(counter)) {
                starts.put(topic, marks(entries, counter));
            }
        });
        return starts;
    }

    /** The start point of one topic among loaded entries; null if there is none. */
    public static @Nullable TopicStart startIn(Map<String, Long> loaded, String handler, String topic) {
        String counter = prefix(handler, topic);
        return loaded.containsKey(counter) ? new TopicStart(marks(loaded, counter), false) : null;
    }

    private static StartPoint marks(Map<String, Long> loaded, String counter) {
        Map<String, Long> marks = new HashMap<>();
        loaded.forEach((name, mark) -> {
            if (name.startsWith(counter) && name.length() > counter.length()) {
                marks.put(name.substring(counter.length()), mark);
            }
        });
        return new StartPoint(marks);
    }

    private static String prefix(String handler, String topic) {
        return PREFIX + handler + '/' + topic + '/';
    }
}
