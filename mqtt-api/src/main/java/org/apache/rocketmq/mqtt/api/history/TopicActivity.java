// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages of each topic that this gateway receives, in some 8 MB at most. When it has no room for a topic,
 * the message counts for its first levels. Any thread may count; one thread at a time calls {@link #update}.
 */
public final class TopicActivity {

    static final int MAX_TOPICS = 10_000;

    private static final int MAX_BRANCHES = 1_000;
    private static final int MAX_LENGTH = 256;
    private static final long KEPT_MILLIS = 86_400_000;

    /** The rates follow a change within about this time. Without room, a topic that is quiet so long is forgotten. */
    private static final long SMOOTHING_MILLIS = 30_000;

    private final Map<String, Count> topics = new ConcurrentHashMap<>();

    /** By a prefix that ends with a slash. */
    private final Map<String, Count> branches = new ConcurrentHashMap<>();

    private final LongAdder total = new LongAdder();
    private final LongSupplier clock;
    private volatile long updatedMillis;
    /** When a topic was last left out or forgotten for lack of room; 0 if never. */
    private volatile long fullMillis;

    private static final class Count {
        private final LongAdder added = new LongAdder();
        private volatile double perSecond;
        private volatile long lastMillis;
        private volatile @Nullable ClientId publisher;
    }

    /** @param clock milliseconds since 1970 */
    public TopicActivity(LongSupplier clock) {
        this.clock = clock;
        this.updatedMillis = clock.getAsLong();
    }

    /** @param publisher null for a backend service */
    public void add(TopicName topic, @Nullable ClientId publisher) {
        total.increment();
        Count count = find(topics, topic.value(), MAX_TOPICS);
        if (count == null) {
            addToBranch(topic.value());
            return;
        }
        count.added.increment();
        if (!Objects.equals(count.publisher, publisher)) {
            count.publisher = publisher;
        }
    }

    /** The second level is often the id of a device, so first levels have half of the room to themselves. */
    private void addToBranch(String topic) {
        int first = topic.indexOf('/') + 1;
        int second = topic.indexOf('/', first) + 1;
        Count count = second > 0 ? find(branches, topic.substring(0, second), MAX_BRANCHES / 2) : null;
        if (count == null && first > 0) {
            count = find(branches, topic.substring(0, first), MAX_BRANCHES);
        }
        if (count != null) {
            count.added.increment();
        }
    }

    private static @Nullable Count find(Map<String, Count> counts, String name, int most) {
        Count count = counts.get(name);
        return count != null || name.length() > MAX_LENGTH || counts.size() >= most
                ? count
                : counts.computeIfAbsent(name, absent -> new Count());
    }

    public void forget(Tenant tenant) {
        for (Map<String, Count> counts : List.of(topics, branches)) {
            counts.keySet().removeIf(topic -> Tenant.of(topic).equals(tenant));
        }
    }

    /** Messages since the start. */
    public long total() {
        return total.sum();
    }

    /** Calculates the rates, and makes room. To be called about every ten seconds. */
    public void update() {
        long now = clock.getAsLong();
        long millis = Math.max(1, now - updatedMillis);
        updatedMillis = now;
        for (Map<String, Count> counts : List.of(topics, branches)) {
            counts.values().forEach(count -> update(count, now, millis));
        }
        forget(topics, now - KEPT_MILLIS, Integer.MAX_VALUE);
        if (topics.size() >= MAX_TOPICS) {
            fullMillis = now;
            forget(topics, now - SMOOTHING_MILLIS, MAX_TOPICS / 10);
        }
        forget(branches, now - 10 * SMOOTHING_MILLIS, Integer.MAX_VALUE);
    }

    private static void update(Count count, long now, long millis) {
        long added = count.added.sumThenReset();
        double weight = Math.min(1, (double) millis / SMOOTHING_MILLIS);
        double before = count.perSecond;
        count.perSecond = before + (added * 1_000.0 / millis - before) * weight;
        if (added > 0 || count.lastMillis == 0) {
            count.lastMillis = now;
        }
    }

    /** Those that have been quiet longest. */
    private static void forget(Map<String, Count> counts, long beforeMillis, int most) {
        counts.entrySet().stream()
                .filter(each -> each.getValue().lastMillis != 0 && each.getValue().lastMillis < beforeMillis)
                .sorted(Comparator.comparingLong(each -> each.getValue().lastMillis))
                .limit(most)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(counts::remove);
    }

    /** The messages per second. */
    public TopicLevels levels(String prefix, int most) {
        TopicLevels levels = new TopicLevels(prefix, most);
        topics.forEach((topic, count) -> levels.add(topic, count.perSecond));
        branches.forEach((branch, count) -> {
            if (!branch.equals(prefix)) {
                levels.add(branch, count.perSecond);
            }
        });
        return levels;
    }

    /** The messages per second of each topic that a filter matches. */
    public Map<String, Double> rates(TopicFilter filter) {
        Map<String, Double> rates = new HashMap<>();
        topics.forEach((topic, count) -> {
            if (filter.matches(new TopicName(topic))) {
                rates.put(topic, count.perSecond);
            }
        });
        return rates;
    }

    /**
     * The messages per second of the topics without room, as far as a filter matches their whole branch; empty if the
     * filter matches no topic of such a branch.
     */
    public OptionalDouble rateOfOthers(TopicFilter filter) {
        return branches.entrySet().stream()
                .filter(each -> FilterComparison.overlap(filter, below(each.getKey())))
                .mapToDouble(
                        each -> FilterComparison.covers(filter, below(each.getKey())) ? each.getValue().perSecond : 0)
                .reduce(Double::sum);
    }

    private static TopicFilter below(String branch) {
        return new TopicFilter(branch + "+/#");
    }

    /** Whether topics with a prefix may be missing for lack of room. */
    public boolean lacksTopics(String prefix) {
        return branches.keySet().stream().anyMatch(prefix::startsWith);
    }

    /** Whether all topics of the last day had room. */
    public boolean isComplete() {
        return branches.isEmpty() && (fullMillis == 0 || updatedMillis - fullMillis > KEPT_MILLIS);
    }

    /** The latest first.
     *
     * @param isPublisher true: topics to which the client published last; false: others that have its id as a level
     */
    public List<String> topicsOf(ClientId client, boolean isPublisher, int most) {
        String level = "/" + Tenant.local(client.value()) + "/";
        Tenant tenant = Tenant.of(client);
        return topics.entrySet().stream()
                .filter(each -> client.equals(each.getValue().publisher) == isPublisher)
                .filter(each -> isPublisher
                        || (("/" + each.getKey() + "/").contains(level)
                                && Tenant.of(each.getKey()).equals(tenant)))
                .map(each -> Map.entry(each.getKey(), quietMillis(each.getValue())))
                .sorted(Map.Entry.comparingByValue())
                .limit(most)
                .map(Map.Entry::getKey)
                .toList();
    }

    private long quietMillis(Count count) {
        return count.lastMillis == 0 ? 0 : updatedMillis - count.lastMillis;
    }
}
