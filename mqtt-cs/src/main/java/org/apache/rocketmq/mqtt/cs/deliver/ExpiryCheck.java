// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the messages that brokers deleted while a stored session was away. Its log positions cannot tell that: those of
 * deleted messages are unknown. So the session stores its queue offsets when a connection ends. In doubt an offset is too
 * high or missing, so that the count may be too low but is no false alarm. No state; event loop only.
 */
record ExpiryCheck(DeliveryContext context) {

    private static final Logger LOG = LoggerFactory.getLogger(ExpiryCheck.class);

    /**
     * Learns where a new subscription starts, in case it gets no message before the client leaves.
     * See {@code ExpiredWhileAwayTest#countsForASessionThatNeverGotAMessage}.
     */
    void begin(QueueSubscription subscription) {
        if (isNeededFor(subscription)) {
            brokers().forEach(broker -> learnEnd(subscription, broker));
        }
    }

    /** Looks for expired messages of a resumed subscription. */
    void resume(QueueSubscription subscription, SessionState state, Consumer<MessagesExpired> listener) {
        if (!isNeededFor(subscription)) {
            return;
        }
        Map<String, Long> offsets = state.offsets().getOrDefault(subscription.queue, Map.of());
        for (String broker : brokers()) {
            Long offset = offsets.get(broker);
            if (offset == null) {
                learnEnd(subscription, broker);
                continue;
            }
            ask(subscription, broker, queue -> queue.expiredFrom(broker, offset), expired -> {
                if (expired > 0) {
                    // They are counted once, also if another connection takes the session over
                    // (ExpiredWhileAwayTest#countsOnceIfTheSessionIsTakenOver).
                    long reached = Math.max(
                            offset + expired, subscription.reachedOffsets().getOrDefault(broker, 0L));
                    context.writer.add(new SessionChange.ReachedOffset(subscription.queue, broker, reached));
                    // The client has got the messages that were sent ahead of the offset, so they are no loss
                    // (QueueDeliveryTest#aDeletedMessageThatWasSentAheadIsNotReportedAsExpired).
                    int sent = state.sentAhead(subscription.queue)
                            .getOrDefault(broker, List.of())
                            .size();
                    report(new MessagesExpired(subscription.filter, broker, expired - sent), subscription, listener);
                }
            });
        }
    }

    /** What the session has to store at the end of its connection, after its positions. */
    List<SessionChange> lastChanges(Collection<QueueSubscription> subscriptions) {
        List<SessionChange> changes = new ArrayList<>(0);
        if (context.writer.isStored()) {
            subscriptions.forEach(each -> each.reachedOffsets()
                    .forEach((broker, offset) ->
                            changes.add(new SessionChange.ReachedOffset(each.queue, broker, offset))));
        }
        return changes;
    }

    /**
     * A subscription with QoS 0 gets no messages from the time when its client was away.
     * See {@code ExpiredWhileAwayTest#reportsNothingForASubscriptionWithQos0}.
     */
    private boolean isNeededFor(QueueSubscription subscription) {
        return subscription.watch != null && context.writer.isStored() && subscription.granted != Qos.AT_MOST_ONCE;
    }

    private Iterable<String> brokers() {
        return context.loop.queues.recentPoint().marks().keySet();
    }

    private void learnEnd(QueueSubscription subscription, String broker) {
        ask(subscription, broker, queue -> queue.endOffset(broker), end -> {
            if (end >= 0) {
                subscription.learnOffset(broker, end);
            }
        });
    }

    private void ask(
            QueueSubscription subscription,
            String broker,
            Function<Interest, CompletionStage<Long>> question,
            LongConsumer onAnswer) {
        QueueWatch watch = subscription.watch;
        if (watch != null) {
            context.call(
                    () -> question.apply(watch.interest()),
                    answer -> {
                        if (!subscription.isClosed()) {
                            onAnswer.accept(answer);
                        }
                    },
                    fault -> LOG.debug(
                            "queue={} broker={} expired messages are not counted: {}",
                            subscription.queue,
                            broker,
                            fault.toString()));
        }
    }

    private void report(MessagesExpired expired, QueueSubscription subscription, Consumer<MessagesExpired> listener) {
        if (expired.messages() <= 0) {
            return;
        }
        context.meters.expiredAtBroker.add(expired.messages());
        LOG.warn(
                "client={} queue={} broker={} deleted {} messages while the client was away (expected: it returns within fileReservedTime)",
                context.receiver.id(),
                subscription.queue,
                expired.broker(),
                expired.messages());
        listener.accept(expired);
    }
}
