// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.group.Death;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the dead letters of a named queue, and repeats that while RocketMQ fails. Event loop only. */
record DeadLetters(GroupName queue, GroupServices loop) {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
    private static final Backoff RETRIES = new Backoff(100, 2_000);

    /** For operators. */
    static String reasonOf(Death death) {
        return switch (death) {
            case REJECTED -> "rejected by an AMQP consumer";
            case EXPIRED -> "expired in an AMQP queue";
            case MAXLEN -> "beyond the maximum length of an AMQP queue";
            case DELIVERY_LIMIT -> "returned more often than x-delivery-limit allows";
        };
    }

    /**
     * @param read its result is empty if the broker has deleted the message
     * @param then runs when the dead letter is stored or refused for good, if it is still wanted
     */
    void store(
            Supplier<CompletionStage<Optional<Message>>> read, String reason, BooleanSupplier isWanted, Runnable then) {
        CompletionStage<?> _ = Retry.on(loop.executor(), RETRIES)
                .asLongAs(isWanted)
                .run(failures -> read.get()
                        .thenCompose(found -> found.isEmpty()
                                ? CompletableFuture.<Void>completedStage(null)
                                : loop.ports().retries().bury(queue.session(), found.get(), reason))
                        .whenCompleteAsync((stored, fault) -> reportDelay(fault), loop.executor()))
                .whenComplete((stored, fault) -> {
                    if (isWanted.getAsBoolean() && !isTemporary(fault)) {
                        count(fault);
                        then.run();
                    }
                });
    }

    private static boolean isTemporary(@Nullable Throwable fault) {
        return fault != null && GatewayException.of(fault).category() == GatewayException.Category.RETRY;
    }

    private void reportDelay(@Nullable Throwable fault) {
        if (fault != null && isTemporary(fault)) {
            loop.delays().accept(queue, "a dead letter is not stored yet: " + GatewayException.plainText(fault));
        }
    }

    private void count(@Nullable Throwable fault) {
        if (fault == null) {
            loop.delivery().meters().deadLetters.increment();
        } else {
            loop.ports().meters().discard("queue_dead_letter").increment();
            LOG.error("group={} drops a message that is refused as a dead letter", queue, fault);
        }
    }
}
