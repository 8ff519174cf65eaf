// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Stores bookmarks in the metadata, with one command or query for each call. Safe for any thread. */
public record MetaBookmarks(MetaOperations meta, String node, LongSupplier incarnation) implements Bookmarks {

    @Override
    public CompletionStage<Map<String, Long>> load(String prefix) {
        return meta.ask(new Query.LoadBookmarks(prefix)).thenApply(answer -> ((Answer.BookmarkValues) answer).values());
    }

    @Override
    public CompletionStage<Void> save(String duty, Map<String, Long> bookmarks) {
        return meta.done(new Command.SaveOfDuty(node, incarnation.getAsLong(), duty, Ordered.copyOf(bookmarks)))
                .thenApply(outcome -> null);
    }

    @Override
    public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> bookmarks) {
        return meta.done(new Command.SaveBookmarksIf(Ordered.copyOf(expected), Ordered.copyOf(bookmarks)))
                .thenApply(outcome -> ((Result.Compared) outcome.result()).isAsExpected());
    }
}
