// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/** Replaced rules by the time of their end, in Unix milliseconds. One thread changes it, and any thread reads it. */
final class RuleHistory {

    /** Limits the memory for former files. The last one is always kept. */
    private static final int MAX_RULES_OF_FILES = 50_000;

    private final NavigableMap<Long, RuleFile> files = new ConcurrentSkipListMap<>();
    private volatile Map<Tenant, NavigableMap<Long, RuleFile>> stored = Map.of();

    /** The versions of the file that any gateway has used, by the time of their begin. */
    private volatile NavigableMap<Long, RuleFile> loggedFiles = Collections.emptyNavigableMap();

    /** From this time on, the gateway has seen the versions of its file itself. */
    private final long startMillis;

    RuleHistory(long startMillis) {
        this.startMillis = startMillis;
    }

    /** Takes the rows of {@link AccessStore#FORMER_RULES} and {@link AccessStore#RULES_OF_FILE}, which never change. */
    void useRows(Collection<AccessStore.Row> rows, BiFunction<Tenant, String, RuleFile> parser) {
        Map<Tenant, NavigableMap<Long, RuleFile>> next = new HashMap<>();
        NavigableMap<Long, RuleFile> nextFiles = new TreeMap<>();
        for (AccessStore.Row row : rows) {
            if (row.name().startsWith(AccessStore.RULES_OF_FILE)) {
                long since = FileVersion.sinceOf(row);
                RuleFile known = loggedFiles.get(since);
                nextFiles.put(since, known == null ? RuleFile.logged(row.value()) : known);
            } else if (Tenant.local(row.name()).startsWith(AccessStore.FORMER_RULES)) {
                Tenant tenant = Tenant.of(row.name());
                long end = Long.parseLong(Tenant.local(row.name()).substring(AccessStore.FORMER_RULES.length()));
                RuleFile known = storedOf(tenant).get(end);
                next.computeIfAbsent(tenant, first -> new TreeMap<>())
                        .put(end, known == null ? parser.apply(tenant, row.value()) : known);
            }
        }
        stored = next;
        loggedFiles = nextFiles;
    }

    /** Whether the versions of the file matter. A history that has begun continues, or it would have gaps. */
    boolean keepsFiles(RuleSources current) {
        return !files.isEmpty()
                || !loggedFiles.isEmpty()
                || Stream.of(current.stored(), current.file())
                        .flatMap(each -> each.rules().rules.stream())
                        .anyMatch(rule -> rule.actions() == Rule.Actions.PARTIAL);
    }

    void fileEnds(RuleSources last, long millis) {
        if (keepsFiles(last)) {
            while (files.size() >= AccessStore.MAX_FORMER_RULES
                    || files.values().stream()
                                    .mapToInt(each -> each.rules().rules.size())
                                    .sum()
                            > MAX_RULES_OF_FILES) {
                files.pollFirstEntry();
            }
            files.putIfAbsent(millis, last.file());
        }
    }

    private NavigableMap<Long, RuleFile> storedOf(Tenant tenant) {
        return stored.getOrDefault(tenant, Collections.emptyNavigableMap());
    }

    /** Null if the present ones were in use. */
    @Nullable
    RuleFile storedAt(Tenant tenant, long millis) {
        return at(storedOf(tenant), millis);
    }

    @Nullable
    RuleFile fileAt(Tenant tenant, long millis) {
        if (!tenant.isDefault()) {
            return null;
        }
        NavigableMap<Long, RuleFile> logged = loggedFiles;
        return millis < startMillis && !logged.isEmpty()
                ? logged.floorEntry(Math.max(millis, logged.firstKey())).getValue()
                : at(files, millis);
    }

    private static @Nullable RuleFile at(NavigableMap<Long, RuleFile> versions, long millis) {
        Map.Entry<Long, RuleFile> found = versions.higherEntry(millis);
        return found == null ? null : found.getValue();
    }
}
