// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.ds.broker.CreatedTopics;

/**
 * The names for which gateways may create topics, as the metadata had them at one revision. A gateway claims a name
 * before it creates the topic, so the limits hold for all gateways together, also if a broker answers late. A family with
 * too many names is closed until its limit is raised or one of its topics is deleted: its devices do not move to other
 * topics by themselves. Immutable.
 */
final class TopicClaims {

    /** Of the bookmarks below, and of those of {@link CreatedTopics}. */
    static final String PREFIX = "topic";

    static final String CLAIM = "topic-claim/";
    private static final String CLOSED = "topic-closed/";
    private static final String REVISION = "topic-revision";

    private final Map<String, Long> stored;
    private final int maxNumbered;
    private final Predicate<String> exists;
    private final Set<String> claimed = new HashSet<>();
    private final Map<NameFamily, Integer> sizes = new HashMap<>();
    private final Map<NameFamily, Integer> totals = new HashMap<>();

    TopicClaims(Map<String, Long> stored, int maxNumbered, Predicate<String> exists) {
        this.stored = stored;
        this.maxNumbered = maxNumbered;
        this.exists = exists;
        stored.keySet().stream()
                .filter(name -> name.startsWith(CLAIM) || name.startsWith(CreatedTopics.PREFIX))
                .forEach(name -> claimed.add(name.substring(name.indexOf('/') + 1)));
        for (String topic : claimed) {
            familiesOf(topic).forEach(family -> sizes.merge(family, 1, Integer::sum));
            if (!stored.containsKey(CreatedTopics.PREFIX + topic) || exists.test(topic)) {
                count(topic, totals);
            }
        }
    }

    /** The topics to create now, and the bookmarks that must be stored first. */
    record Decision(List<String> granted, Map<String, Long> changes) {}

    boolean refuses(String topic) {
        if (familiesOf(topic).get(0).limit() == 0) {
            return true; // also a deleted topic is not created again
        }
        return !claimed.contains(topic)
                && (!hasRoom(topic, totals)
                        || familiesOf(topic).stream()
                                .anyMatch(family -> stored.getOrDefault(CLOSED + family.key(), -1L) >= family.limit()));
    }

    private static void count(String topic, Map<NameFamily, Integer> totals) {
        NameFamily.totalsOf(topic).forEach(family -> totals.merge(family, 1, Integer::sum));
    }

    private static boolean hasRoom(String topic, Map<NameFamily, Integer> totals) {
        return NameFamily.totalsOf(topic).stream().allMatch(family -> totals.getOrDefault(family, 0) < family.limit());
    }

    /** Grants up to {@code most} names, those of small families first, so that an application does not wait for a fleet. */
    Decision decide(Collection<String> wanted, int most) {
        Map<String, Long> changes = new HashMap<>();
        Map<String, List<NameFamily>> open = new LinkedHashMap<>();
        wanted.stream().filter(topic -> !refuses(topic)).forEach(topic -> open.put(topic, familiesOf(topic)));
        Map<NameFamily, Integer> narrow = closeFullFamilies(open, 0, changes);
        closeFullFamilies(open, 1, changes);
        List<String> inOrder = open.entrySet().stream()
                .sorted(Comparator.comparing(
                        each -> narrow.getOrDefault(each.getValue().get(0), 0)))
                .map(Map.Entry::getKey)
                .limit(most)
                .toList();
        Map<NameFamily, Integer> counted = new HashMap<>(totals);
        List<String> granted = new ArrayList<>();
        for (String topic : inOrder) {
            if (claimed.contains(topic)) {
                granted.add(topic);
            } else if (hasRoom(topic, counted)) {
                count(topic, counted);
                granted.add(topic);
                changes.put(CLAIM + topic, 1L);
            }
        }
        if (!changes.isEmpty()) {
            changes.put(REVISION, stored.getOrDefault(REVISION, 0L) + 1);
        }
        return new Decision(granted, changes);
    }

    /** Removes the new names of each family that cannot take them all. Returns the sizes that the families would have. */
    private Map<NameFamily, Integer> closeFullFamilies(
            Map<String, List<NameFamily>> open, int index, Map<String, Long> changes) {
        Map<NameFamily, List<String>> fresh = new HashMap<>();
        open.forEach((topic, families) -> {
            if (index < families.size() && !claimed.contains(topic)) {
                fresh.computeIfAbsent(families.get(index), first -> new ArrayList<>())
                        .add(topic);
            }
        });
        Map<NameFamily, Integer> wanted = new HashMap<>();
        fresh.forEach((family, topics) -> {
            int size = sizes.getOrDefault(family, 0) + topics.size();
            wanted.put(family, size);
            if (size > family.limit()) {
                changes.put(CLOSED + family.key(), (long) family.limit());
                topics.forEach(open::remove);
            }
        });
        return wanted;
    }

    List<String> created() {
        return claimed.stream()
                .filter(topic -> stored.containsKey(CreatedTopics.PREFIX + topic))
                .toList();
    }

    /** The changes of the bookmarks that forget deleted topics and open their families. */
    Map<String, Long> release(Collection<String> deleted) {
        Map<String, Long> changes = new HashMap<>();
        for (String topic : deleted) {
            changes.put(CLAIM + topic, -1L);
            changes.put(CreatedTopics.PREFIX + topic, -1L);
            familiesOf(topic).forEach(family -> changes.put(CLOSED + family.key(), -1L));
        }
        changes.put(REVISION, stored.getOrDefault(REVISION, 0L) + 1);
        return changes;
    }

    boolean hasAllOf(TopicClaims earlier) {
        return claimed.containsAll(earlier.claimed);
    }

    /** The condition under which a decision may be stored. */
    Map<String, Long> revision() {
        return Map.of(REVISION, stored.getOrDefault(REVISION, -1L));
    }

    TopicClaims after(Decision decision) {
        Map<String, Long> changed = new HashMap<>(stored);
        changed.putAll(decision.changes());
        return new TopicClaims(changed, maxNumbered, exists);
    }

    private List<NameFamily> familiesOf(String topic) {
        return NameFamily.of(topic, maxNumbered);
    }
}
