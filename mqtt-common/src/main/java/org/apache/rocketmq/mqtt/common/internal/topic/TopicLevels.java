// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.Map;
import java.util.TreeMap;

/**
 * Adds up values of topics by their level after a prefix: with the prefix {@code a/}, the topic {@code a/b/c} counts
 * for {@code b}. A prefix may end inside that level. Keeps the first levels by name. Safe for any thread.
 */
public final class TopicLevels {

    /** Of all names, so that they fit into a message between gateways. */
    private static final int MAX_LENGTH = 64_000;

    private final String prefix;
    private final int levelAt;
    private final int most;
    private final TreeMap<String, Level> levels = new TreeMap<>();
    private int length;
    private boolean isComplete = true;

    /** @param hasChildren whether a topic has further levels */
    public record Level(double sum, boolean hasChildren) {

        public Level plus(Level other) {
            return new Level(sum + other.sum, hasChildren || other.hasChildren);
        }
    }

    public TopicLevels(String prefix, int most) {
        this.prefix = prefix;
        this.levelAt = prefix.lastIndexOf('/') + 1;
        this.most = most;
    }

    /** Ignores a topic or filter without the prefix. */
    public void add(String topic, double value) {
        if (topic.startsWith(prefix)) {
            int end = topic.indexOf('/', levelAt);
            put(topic.substring(levelAt, end < 0 ? topic.length() : end), new Level(value, end >= 0));
        }
    }

    private synchronized void put(String name, Level level) {
        length += levels.containsKey(name) ? 0 : name.length();
        levels.merge(name, level, Level::plus);
        while (levels.size() > most || length > MAX_LENGTH) {
            length -= levels.pollLastEntry().getKey().length();
            isComplete = false;
        }
    }

    public synchronized Map<String, Level> levels() {
        return new TreeMap<>(levels);
    }

    /** False if there are more levels. */
    public synchronized boolean isComplete() {
        return isComplete;
    }
}
