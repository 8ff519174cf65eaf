// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the topics once for all shards that ask at the same time. Owned by the scheduler's thread. */
final class TopicDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDiscovery.class);

    private final Supplier<CompletionStage<Set<String>>> topics;
    private final Executor owner;
    private final List<Consumer<Set<String>>> waiting =
            new ArrayList<>(); // emptied by the task that the first one adds

    TopicDiscovery(Supplier<CompletionStage<Set<String>>> topics, Executor owner) {
        this.topics = topics;
        this.owner = owner;
    }

    /** The receiver gets a list that is requested after this call, or nothing if the request fails. */
    void request(Consumer<Set<String>> receiver) {
        waiting.add(receiver);
        if (waiting.size() == 1) {
            owner.execute(this::ask);
        }
    }

    private void ask() {
        List<Consumer<Set<String>>> receivers = List.copyOf(waiting);
        waiting.clear();
        topics.get()
                .whenCompleteAsync(
                        (found, fault) -> {
                            if (fault == null) {
                                receivers.forEach(receiver -> receiver.accept(found));
                            } else {
                                LOG.warn("the name server does not list its topics: {}", fault.toString());
                            }
                        },
                        owner);
    }
}
