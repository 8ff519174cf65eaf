// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.jspecify.annotations.Nullable;

/**
 * One MQTT message on its way to RocketMQ.
 *
 * @param sends the message under its parent topic, then copies for the light queues that it cannot name
 * @param deduplication null if the message may be stored twice rather than lost
 * @param history null if subscribers must read the message from the broker
 * @param spareProperties null if the message gets no {@link Spare}; otherwise see {@link MessageSpare#own}
 * @param done completes when the message is stored and announced
 */
record Publication(
        Message message,
        List<Send> sends,
        @Nullable Once deduplication,
        @Nullable PublishHistory history,
        @Nullable Map<String, String> spareProperties,
        CompletableFuture<Void> done) {

    /** A message that is stored by itself and read from the broker. */
    static Publication alone(Message message, Send send, @Nullable Map<String, String> spareProperties) {
        return new Publication(message, List.of(send), null, null, spareProperties, new CompletableFuture<>());
    }

    /** One RocketMQ message and its light queues. */
    record Send(SenderKey sender, Outgoing outgoing, List<QueueName> queues) {}

    Send original() {
        return sends.get(0);
    }

    /** The same message for another parent topic. To be called before it is given to a sender. */
    Publication under(String parent) {
        Send old = original();
        SenderKey sender = new SenderKey(parent, old.sender.topic(), old.sender.publisher(), old.sender.use());
        if (sender.use().choosesQueue()) {
            old.outgoing.keep(sender);
        }
        List<Send> all = new ArrayList<>(sends);
        all.set(0, new Send(sender, old.outgoing, old.queues));
        return new Publication(message, all, deduplication, history, spareProperties, done);
    }

    /** Whether an earlier attempt may have stored one of the sends without its light queues. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    boolean mayBeInBurst(Send send) {
        return send == original()
                && message.publisher() != null
                && !send.queues().isEmpty();
    }

    boolean hasCopies() {
        return sends.size() > 1;
    }

    /**
     * Whether each light queue gets this message from the same {@link OrderedSender} as the earlier message. A copy has
     * another sender than its original, so it could overtake an earlier original, and a later original could overtake it.
     * See {@code PublisherSequenceTest#aCopyDoesNotOvertakeAnOriginalOfItsTopic_MQTT_4_6_0_5}.
     */
    boolean hasSendersOf(Publication earlier) {
        return original().sender().equals(earlier.original().sender())
                && hasCopies() == earlier.hasCopies()
                && (!hasCopies()
                        || original().queues().equals(earlier.original().queues()));
    }

    /** A message with a route request must name its light queues itself, for a gateway that finds it. */
    boolean fitsNoBurst() {
        return hasCopies() || RouteRequest.isAttachedTo(original().outgoing().properties);
    }

    /** The light queues of the original and of its copies. */
    List<QueueName> queues() {
        return hasCopies()
                ? sends.stream().flatMap(send -> send.queues().stream()).toList()
                : original().queues();
    }

    boolean hasSubscribers() {
        return hasCopies() || !original().queues().isEmpty();
    }

    /** Whether the client does not send the message again if it is not stored. */
    boolean isAtMostOnce() {
        return original().outgoing().isAtMostOnce;
    }

    /** Whether the client sends the message again after this failure: later ones must not be stored before it. */
    boolean comesAgainAfter(@Nullable Throwable fault) {
        return fault != null && !isAtMostOnce() && GatewayException.of(fault).category() == Category.RETRY;
    }

    /** The failure of a finished message that {@linkplain #comesAgainAfter comes again}; otherwise null. */
    @Nullable
    Throwable faultToRepeat() {
        Throwable fault = done.isCompletedExceptionally()
                ? done.handle((stored, cause) -> cause).join()
                : null;
        return comesAgainAfter(fault) ? fault : null;
    }

    /** For a message that has waited elsewhere while an earlier one failed. Returns whether it is finished now. */
    boolean failIfWithdrawn() {
        boolean isWithdrawn = history != null && history.isWithdrawn(message);
        if (isWithdrawn) {
            finish(new GatewayException(
                    Category.UNWANTED, "topic " + message.topic() + ": its connection has withdrawn it"));
        }
        return isWithdrawn;
    }

    void finish(@Nullable Throwable fault) {
        if (fault == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(GatewayException.of(fault));
        }
    }

    long weight() {
        long weight = 0;
        for (Send send : sends) {
            weight += send.outgoing().weight();
        }
        return weight;
    }
}
