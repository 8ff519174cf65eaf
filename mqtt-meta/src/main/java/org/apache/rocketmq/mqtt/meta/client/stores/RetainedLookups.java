// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.SharedLookups;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * Reads the retained messages of single topics, many with one query. Each device of a fleet asks for its own topic when it
 * subscribes, and a request costs much more than a row. Safe for any thread.
 */
public final class RetainedLookups {
    static final int MAX_QUERIES = 2;
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_CHARACTERS = 16 << 10;

    private final SharedLookups<Page> lookups;

    public RetainedLookups(Function<Query, CompletionStage<Answer>> metadata) {
        lookups = new SharedLookups<>(
                new SharedLookups.Limits(MAX_QUERIES, Integer.MAX_VALUE, MAX_CHARACTERS),
                topics -> metadata.apply(new Query.FindRetainedTopics(
                                topics.stream().map(TopicFilter::new).toList(), MAX_BYTES))
                        .thenApply(answer -> ((Answer.RetainedPages) answer).pages()));
    }

    CompletionStage<Page> find(TopicFilter topic) {
        return lookups.find(topic.value());
    }
}
