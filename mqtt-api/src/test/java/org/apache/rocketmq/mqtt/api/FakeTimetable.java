// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.jspecify.annotations.Nullable;

/** Entries in memory, on one page. No worker takes them. */
public final class FakeTimetable implements Timetable {

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public CompletionStage<Void> add(Entry entry, Quota quota) {
        entries.putIfAbsent(entry.id(), entry);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> cancel(String id) {
        return CompletableFuture.completedStage(entries.remove(id) != null);
    }

    @Override
    public CompletionStage<Optional<Entry>> find(String id) {
        return CompletableFuture.completedStage(Optional.ofNullable(entries.get(id)));
    }

    @Override
    public CompletionStage<Page> list(Selection selection, @Nullable String after, int most) {
        List<Entry> found = entries.values().stream()
                .filter(each -> selection.hasTopic(each.message().topic().value()))
                .sorted(Comparator.comparingLong(Entry::dueAtMillis))
                .limit(most)
                .toList();
        return CompletableFuture.completedStage(new Page(found, null, entries.size()));
    }

    @Override
    public CompletionStage<Set<String>> begin(List<String> ids) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> finish(String id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void listen(Runnable changed) {
        throw new UnsupportedOperationException();
    }
}
