// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the topics of the cluster, more often while subscribers wait for one. Owned by the scheduler's thread. */
public final class TopicDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDiscovery.class);

    public static final long SHORTEST_PAUSE_MILLIS = 200;

    private final Supplier<CompletionStage<Set<String>>> topics;
    private final Consumer<Set<String>> receiver;
    private final Executor owner;
    private final LongSupplier nanos;
    private long answeredAtNanos;
    private long leastPauseMillis;
    private boolean asking;

    public TopicDiscovery(
            Supplier<CompletionStage<Set<String>>> topics,
            Consumer<Set<String>> receiver,
            Executor owner,
            LongSupplier nanos) {
        this.topics = topics;
        this.receiver = receiver;
        this.owner = owner;
        this.nanos = nanos;
        this.answeredAtNanos = nanos.getAsLong();
    }

    /** Asks if the pause is over. It is at least a millisecond for each topic, and the longest one after a failure. */
    public void poll(long wantedPauseMillis, long longestPauseMillis) {
        long pause = Math.min(longestPauseMillis, Math.max(wantedPauseMillis, leastPauseMillis));
        if (asking || nanos.getAsLong() - answeredAtNanos < TimeUnit.MILLISECONDS.toNanos(pause)) {
            return;
        }
        asking = true;
        topics.get()
                .whenCompleteAsync(
                        (found, fault) -> {
                            asking = false;
                            answeredAtNanos = nanos.getAsLong();
                            leastPauseMillis = fault == null ? found.size() : Long.MAX_VALUE;
                            if (fault != null) {
                                LOG.warn("the name server does not list its topics: {}", fault.toString());
                            } else if (!found.isEmpty()) {
                                receiver.accept(found);
                            }
                        },
                        owner);
    }
}
