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
 * before it creates the topic, so the limits hold for all gateways together, also if a broker answers late. A group with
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
    private final Map<NameGroup, Integer> sizes = new HashMap<>();
    private final Map<NameGroup, Integer> totals = new HashMap<>();

    TopicClaims(Map<String, Long> stored, int maxNumbered, Predicate<String> exists) {
        this.stored = stored;
        this.maxNumbered = maxNumbered;
        this.exists = exists;
        stored.keySet().stream()
                .filter(name -> name.startsWith(CLAIM) || name.startsWith(CreatedTopics.PREFIX))
                .forEach(name -> claimed.add(name.substring(name.indexOf('/') + 1)));
        for (String topic : claimed) {
            groupsOf(topic).forEach(group -> sizes.merge(group, 1, Integer::sum));
            if (!stored.containsKey(CreatedTopics.PREFIX + topic) || exists.test(topic)) {
                count(topic, totals);
            }
        }
    }

    /** The topics to create now, and the bookmarks that must be stored first. */
    record Decision(List<String> granted, Map<String, Long> changes) {}

    boolean refuses(String topic) {
        if (groupsOf(topic).get(0).limit() == 0) {
            return true; // also a deleted topic is not created again
        }
        return !claimed.contains(topic)
                && (!hasRoom(topic, totals)
                        || groupsOf(topic).stream()
                                .anyMatch(group -> stored.getOrDefault(CLOSED + group.key(), -1L) >= group.limit()));
    }

    private static void count(String topic, Map<NameGroup, Integer> totals) {
        NameGroup.totalsOf(topic).forEach(group -> totals.merge(group, 1, Integer::sum));
    }

    private static boolean hasRoom(String topic, Map<NameGroup, Integer> totals) {
        return NameGroup.totalsOf(topic).stream().allMatch(group -> totals.getOrDefault(group, 0) < group.limit());
    }

    /** Grants up to {@code most} names, those of small groups first, so that an application does not wait for a fleet. */
    Decision decide(Collection<String> wanted, int most) {
        Map<String, Long> changes = new HashMap<>();
        Map<String, List<NameGroup>> open = new LinkedHashMap<>();
        wanted.stream().filter(topic -> !refuses(topic)).forEach(topic -> open.put(topic, groupsOf(topic)));
        Map<NameGroup, Integer> narrow = closeFullGroups(open, 0, changes);
        closeFullGroups(open, 1, changes);
        List<String> inOrder = open.entrySet().stream()
                .sorted(Comparator.comparing(
                        each -> narrow.getOrDefault(each.getValue().get(0), 0)))
                .map(Map.Entry::getKey)
                .limit(most)
                .toList();
        Map<NameGroup, Integer> counted = new HashMap<>(totals);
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

    /** Removes the new names of each group that cannot take them all. Returns the sizes that the groups would have. */
    private Map<NameGroup, Integer> closeFullGroups(
            Map<String, List<NameGroup>> open, int index, Map<String, Long> changes) {
        Map<NameGroup, List<String>> fresh = new HashMap<>();
        open.forEach((topic, groups) -> {
            if (index < groups.size() && !claimed.contains(topic)) {
                fresh.computeIfAbsent(groups.get(index), first -> new ArrayList<>())
                        .add(topic);
            }
        });
        Map<NameGroup, Integer> wanted = new HashMap<>();
        fresh.forEach((group, topics) -> {
            int size = sizes.getOrDefault(group, 0) + topics.size();
            wanted.put(group, size);
            if (size > group.limit()) {
                changes.put(CLOSED + group.key(), (long) group.limit());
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

    /** The changes of the bookmarks that forget deleted topics and open their groups. */
    Map<String, Long> release(Collection<String> deleted) {
        Map<String, Long> changes = new HashMap<>();
        for (String topic : deleted) {
            changes.put(CLAIM + topic, -1L);
            changes.put(CreatedTopics.PREFIX + topic, -1L);
            groupsOf(topic).forEach(group -> changes.put(CLOSED + group.key(), -1L));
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

    private List<NameGroup> groupsOf(String topic) {
        return NameGroup.of(topic, maxNumbered);
    }
}
