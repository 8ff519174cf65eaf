// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes for a message of a backend service while the shard is assigned, and counts refusals. No state; any thread. */
record ShardWrites(Scheduler scheduler, Meters.Counter refused) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardWrites.class);
    private static final Backoff PAUSES = new Backoff(500, 500);

    /**
     * Completes when the write is done or refused for good. Fails if the assignment ends before, or if the write throws.
     *
     * @param write gets whether it was started before
     */
    CompletionStage<Void> run(
            Message message, ShardAssignment assignment, Function<Boolean, CompletionStage<?>> write) {
        AtomicBoolean wasStarted = new AtomicBoolean();
        return new Retry(PAUSES, scheduler::after, () -> !assignment.isOver()).run(failures -> {
            if (!assignment.isActive()) {
                throw new GatewayException(Category.RETRY, "topic " + message.topic() + ": left to another node");
            }
            try {
                return write.apply(wasStarted.getAndSet(true)).handle((done, fault) -> {
                    if (fault != null) {
                        onFailure(message, GatewayException.of(fault));
                    }
                    return null;
                });
            } catch (RuntimeException e) {
                throw new GatewayException(Category.REFUSED, "topic " + message.topic() + ": " + e, e);
            }
        });
    }

    /** Throws if the write must be repeated. */
    void onFailure(Message message, GatewayException fault) {
        if (fault.category() == Category.RETRY || fault.category() == Category.UNWANTED) {
            LOG.debug("topic={} not stored yet: {}", message.topic(), fault.toString());
            throw new GatewayException(Category.RETRY, "topic " + message.topic() + ": not stored", fault);
        }
        refused.increment();
        LOG.error("topic={} message of a backend service cannot be stored", message.topic(), fault);
    }
}
