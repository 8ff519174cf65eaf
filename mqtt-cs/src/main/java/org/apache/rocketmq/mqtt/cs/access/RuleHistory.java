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

    /** Takes the rows of {@link AccessStore#FORMER_RULES}, which never change. */
    void useRows(Collection<AccessStore.Row> rows, BiFunction<Tenant, String, RuleFile> parser) {
        Map<Tenant, NavigableMap<Long, RuleFile>> next = new HashMap<>();
        for (AccessStore.Row row : rows) {
            if (Tenant.local(row.name()).startsWith(AccessStore.FORMER_RULES)) {
                Tenant tenant = Tenant.of(row.name());
                long end = Long.parseLong(Tenant.local(row.name()).substring(AccessStore.FORMER_RULES.length()));
                RuleFile known = storedOf(tenant).get(end);
                next.computeIfAbsent(tenant, first -> new TreeMap<>())
                        .put(end, known == null ? parser.apply(tenant, row.value()) : known);
            }
        }
        stored = next;
    }

    void fileEnds(RuleSources last, long millis) {
        if (!files.isEmpty()
                || Stream.of(last.stored(), last.file())
                        .flatMap(each -> each.rules().rules.stream())
                        .anyMatch(rule -> rule.actions() == Rule.Actions.PARTIAL)) {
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
        return tenant.isDefault() ? at(files, millis) : null;
    }

    private static @Nullable RuleFile at(NavigableMap<Long, RuleFile> versions, long millis) {
        Map.Entry<Long, RuleFile> found = versions.higherEntry(millis);
        return found == null ? null : found.getValue();
    }
}
