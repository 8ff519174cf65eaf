// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Like a {@link SharedRequest}, for callers that ask for different keys: the keys that arrive while queries run share
 * the next. After a failure the waiting keys fail too, so that they do not pile up, and each further query does not add
 * its time-out to their wait. Safe for any thread.
 */
public final class SharedLookups<V> {
    private final Limits limits;
    private final Function<List<String>, CompletionStage<List<V>>> query;

    // guarded by this
    private final Map<String, CompletableFuture<V>> waiting = new LinkedHashMap<>();
    private int running;

    /**
     * @param queries how many run at a time
     * @param characters a query takes no further key when it has so many
     */
    public record Limits(int queries, int keys, int characters) {}

    private record Lookup<V>(String key, CompletableFuture<V> value) {}

    /** @param query returns the values of the first keys, at least one; the others are asked again */
    public SharedLookups(Limits limits, Function<List<String>, CompletionStage<List<V>>> query) {
        this.limits = limits;
        this.query = query;
    }

    /** Returns the value from a query that begins after this call. */
    public CompletionStage<V> find(String key) {
        synchronized (this) {
            if (running == limits.queries) {
                return waiting.computeIfAbsent(key, first -> new CompletableFuture<>());
            }
            running++;
        }
        CompletableFuture<V> value = new CompletableFuture<>();
        ask(List.of(new Lookup<>(key, value)));
        return value;
    }

    public synchronized int waitingKeys() {
        return waiting.size();
    }

    private void ask(List<Lookup<V>> lookups) {
        List<String> keys = lookups.stream().map(Lookup::key).toList();
        CompletionStage<?> _ = Stages.invoke(() -> query.apply(keys)).whenComplete((values, fault) -> {
            if (fault != null) {
                failed(lookups).forEach(value -> value.completeExceptionally(fault));
                return;
            }
            List<Lookup<V>> next =
                    values.size() < keys.size() ? lookups.subList(values.size(), keys.size()) : takeNext();
            if (!next.isEmpty()) {
                ask(next);
            }
            for (int i = 0; i < values.size(); i++) {
                lookups.get(i).value.complete(values.get(i));
            }
        });
    }

    private synchronized List<Lookup<V>> takeNext() {
        running -= waiting.isEmpty() ? 1 : 0;
        List<Lookup<V>> next = new ArrayList<>();
        for (int characters = 0; !waiting.isEmpty() && next.size() < limits.keys && characters < limits.characters; ) {
            String key = waiting.keySet().iterator().next();
            next.add(new Lookup<>(key, Objects.requireNonNull(waiting.remove(key))));
            characters += key.length();
        }
        return next;
    }

    private synchronized List<CompletableFuture<V>> failed(List<Lookup<V>> asked) {
        List<CompletableFuture<V>> all = Stream.concat(asked.stream().map(Lookup::value), waiting.values().stream())
                .toList();
        waiting.clear();
        running--;
        return all;
    }
}
