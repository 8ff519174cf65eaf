// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * Reads the retained messages of single topics, many with one query. Each device of a fleet asks for its own topic when it
 * subscribes, and a request costs much more than a row. Guarded by this.
 */
final class RetainedLookups {
    static final int MAX_QUERIES = 2;
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_CHARACTERS = 16 << 10;

    private final Function<Query, CompletionStage<Answer>> metadata;
    private final ArrayDeque<Lookup> waiting = new ArrayDeque<>();
    private int queries;

    private record Lookup(TopicFilter topic, CompletableFuture<Page> page) {}

    RetainedLookups(Function<Query, CompletionStage<Answer>> metadata) {
        this.metadata = metadata;
    }

    CompletionStage<Page> find(TopicFilter topic) {
        Lookup lookup = new Lookup(topic, new CompletableFuture<>());
        synchronized (this) {
            if (queries == MAX_QUERIES) {
                waiting.add(lookup);
                return lookup.page;
            }
            queries++;
        }
        ask(List.of(lookup));
        return lookup.page;
    }

    private void ask(List<Lookup> lookups) {
        Query query =
                new Query.FindRetainedTopics(lookups.stream().map(Lookup::topic).toList(), MAX_BYTES);
        CompletionStage<?> unused = Stages.start(() -> metadata.apply(query), Runnable::run)
                .whenComplete((answer, fault) -> {
                    if (fault == null) {
                        answered(lookups, ((Answer.RetainedPages) answer).pages());
                    } else {
                        failed(lookups).forEach(lookup -> lookup.page.completeExceptionally(fault));
                    }
                });
    }

    private void answered(List<Lookup> lookups, List<Page> pages) {
        List<Lookup> next =
                pages.size() < lookups.size() ? List.copyOf(lookups.subList(pages.size(), lookups.size())) : takeNext();
        if (!next.isEmpty()) {
            ask(next);
        }
        for (int i = 0; i < pages.size(); i++) {
            lookups.get(i).page.complete(pages.get(i));
        }
    }

    private synchronized List<Lookup> takeNext() {
        if (waiting.isEmpty()) {
            queries--;
        }
        List<Lookup> next = new ArrayList<>();
        int characters = 0;
        while (characters < MAX_CHARACTERS && !waiting.isEmpty()) {
            characters += waiting.element().topic.value().length();
            next.add(waiting.remove());
        }
        return next;
    }

    /** Those that wait fail too, so that they do not pile up while the metadata is away. */
    private synchronized List<Lookup> failed(List<Lookup> asked) {
        List<Lookup> all = new ArrayList<>(asked);
        all.addAll(waiting);
        waiting.clear();
        queries--;
        return all;
    }
}
