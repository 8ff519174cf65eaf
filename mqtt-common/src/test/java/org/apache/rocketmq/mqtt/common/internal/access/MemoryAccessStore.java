// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** For a part that is created without the metadata. Completes all stages at once. Safe for any thread. */
public final class MemoryAccessStore implements AccessStore {
    private final Map<String, NavigableMap<String, Row>> kinds = new HashMap<>();
    private final List<Write> log = new ArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private long latest;

    /** A feed that is never cut off. */
    public AccessFeed newFeed() {
        return new AccessFeed(this, Runnable::run, () -> 0);
    }

    private NavigableMap<String, Row> rows(String kind) {
        return kinds.computeIfAbsent(kind, _ -> new TreeMap<>(ORDER));
    }

    @Override
    public CompletionStage<Boolean> write(String kind, List<Edit> edits) {
        boolean isDone = change(kind, edits);
        listeners.forEach(Runnable::run);
        return CompletableFuture.completedStage(isDone);
    }

    private synchronized boolean change(String kind, List<Edit> edits) {
        Map<String, Row> rows = rows(kind);
        if (!edits.stream().allMatch(edit -> edit.accepts(rows.get(edit.name())))) {
            return false;
        }
        Write write = new Write(kind, new ArrayList<>(), new ArrayList<>());
        for (Edit edit : edits) {
            String value = edit.value();
            if (edit.changes(rows.get(edit.name()))) {
                Row old = value == null
                        ? rows.remove(edit.name())
                        : rows.put(edit.name(), new Row(edit.name(), value, latest + 1));
                (old == null ? write.added() : write.changed()).add(edit.name());
            }
        }
        if (!write.added().isEmpty() || !write.changed().isEmpty()) {
            log.add(write);
            latest++;
        }
        if (log.size() > LOGGED_WRITES) {
            log.remove(0);
        }
        return true;
    }

    @Override
    public synchronized CompletionStage<List<Row>> find(String kind, List<String> names) {
        return CompletableFuture.completedStage(names.stream()
                .flatMap(name -> Stream.ofNullable(rows(kind).get(name)))
                .toList());
    }

    @Override
    public synchronized CompletionStage<List<Row>> list(String kind, String prefix, String after, int most) {
        return CompletableFuture.completedStage(rows(kind).tailMap(after, false).values().stream()
                .filter(row -> row.name().startsWith(prefix))
                .limit(most)
                .toList());
    }

    @Override
    public synchronized CompletionStage<Log> logAfter(long revision) {
        long index = revision - (latest - log.size());
        boolean isKept = index >= 0 && index <= log.size();
        return CompletableFuture.completedStage(
                new Log(isKept ? List.copyOf(log.subList((int) index, log.size())) : null, latest, latest));
    }

    @Override
    public void listen(Runnable changed) {
        listeners.add(changed);
    }
}
