// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.topic;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Finds the filters that match a topic, among millions of filters. A filter stays until it was removed as often as it
 * was added.
 *
 * <p>For a filter without wildcards only a hash is stored ({@link HashedMultiset}). A hash collision can report a topic
 * without a subscriber, but never hides one. Filters with wildcards are stored in a trie and take about 50 bytes each,
 * plus their text.
 *
 * <p>Any number of threads may match without locks. They find all filters that were added before they started. Only one
 * thread at a time may change the index.
 */
public final class FilterIndex {

    private final HashedMultiset exact;
    private final WildcardTrie wildcards;
    private final WildcardTrie dotted;

    /** How often each wildcard filter was added after the first time. Used by the writing thread only. */
    private final Map<TopicFilter, Integer> repeats = new HashMap<>();

    public FilterIndex() {
        this(SipHash.withRandomKey());
    }

    FilterIndex(TextHash hash) {
        this.exact = new HashedMultiset(hash);
        this.wildcards = new WildcardTrie(hash);
        this.dotted = new WildcardTrie(hash);
    }

    /**
     * Calls {@code found} once for each distinct filter that matches, in any order.
     *
     * <p>Visits at most 2<sup>l+1</sup> trie nodes for a topic of l levels, and at most twice the number of filters.
     * The worst case are filters that share every prefix but do not match, such as {@code a/a/x, a/+/x, +/a/x, +/+/x}:
     * 16,384 of them take about a millisecond. Limits on levels and on subscriptions per client keep them few.
     */
    public void match(TopicName topic, Consumer<TopicFilter> found) {
        if (exact.mayContain(topic.value())) {
            found.accept(TopicFilter.exactly(topic));
        }
        wildcards.match(topic, found);
        if (dotted.size() > 0 && DottedFilters.apply(topic)) {
            Set<TopicFilter> candidates = new LinkedHashSet<>();
            DottedFilters.spellingsOf(topic).forEach(each -> dotted.match(each, candidates::add));
            candidates.stream().filter(each -> each.matches(topic)).forEach(found);
        }
    }

    private WildcardTrie trieOf(TopicFilter filter) {
        return DottedFilters.isOne(filter) ? dotted : wildcards;
    }

    /** The number of distinct filters. Filters without wildcards that have the same hash count as one. */
    public int size() {
        return exact.size() + wildcards.size() + dotted.size();
    }

    /** @return false if the index already contained the filter, or one without wildcards and with the same hash */
    public boolean add(TopicFilter filter) {
        if (!filter.hasWildcard()) {
            return exact.add(filter.value());
        }
        boolean isNew = trieOf(filter).add(filter);
        if (!isNew) {
            repeats.merge(filter, 1, Integer::sum);
        }
        return isNew;
    }

    /**
     * Removes a filter. Must not be called more often than {@link #add} for the same filter, because that could remove
     * another filter with the same hash.
     *
     * @return whether the index does not contain the filter any more, nor one with the same hash
     */
    public boolean remove(TopicFilter filter) {
        if (!filter.hasWildcard()) {
            return exact.remove(filter.value());
        }
        Integer repeated = repeats.get(filter);
        if (repeated != null) {
            repeats.compute(filter, (key, count) -> repeated == 1 ? null : repeated - 1);
            return false;
        }
        return trieOf(filter).remove(filter);
    }
}
