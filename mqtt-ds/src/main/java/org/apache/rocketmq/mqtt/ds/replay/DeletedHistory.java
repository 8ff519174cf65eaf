// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports when a broker has deleted the position of a replay. A queue alone cannot tell: a quiet one may have lost only messages
 * that the replay has had. Replay thread only.
 */
final class DeletedHistory {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedHistory.class);

    /** The request is costly for RocketMQ 5, so the checks of this time share one. */
    private static final long GATHER_MILLIS = 5_000;

    private final Function<Broker, CompletionStage<Long>> logStart;
    private final BiConsumer<Long, Runnable> after;
    private final Meters.Counter gaps;
    private final LogThrottle log;
    private final Map<Broker, CompletionStage<Long>> planned = new HashMap<>();

    /** @param after runs a task on the replay thread after some milliseconds */
    DeletedHistory(
            Function<Broker, CompletionStage<Long>> logStart,
            BiConsumer<Long, Runnable> after,
            Meters meters,
            LongSupplier nanoClock) {
        this.log = LogThrottle.everyTenSeconds(nanoClock);
        this.logStart = logStart;
        this.after = after;
        this.gaps = meters.counter("mqtt_replay_gaps");
    }

    /** A replay at this log position has met deleted messages. */
    void check(Broker broker, TopicFilter topics, long position) {
        CompletionStage<Long> _ = planned.computeIfAbsent(broker, this::plan).whenComplete((start, fault) -> {
            if (fault != null) {
                LOG.debug("broker={} the start of its log is not known: {}", broker.name(), fault.toString());
            } else if (position < start) {
                gaps.increment();
                if (log.isDue()) {
                    LOG.warn(
                            "filter={} broker={} a replay skips deleted messages (expected: it continues within fileReservedTime)",
                            topics,
                            broker.name());
                }
            }
        });
    }

    private CompletionStage<Long> plan(Broker broker) {
        CompletableFuture<Broker> due = new CompletableFuture<>();
        after.accept(GATHER_MILLIS, () -> {
            planned.remove(broker);
            due.complete(broker);
        });
        return due.thenCompose(logStart);
    }
}
