// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes messages of QoS 2 that an SDK has sent again because it got no answer. Brokers store both. A repeat has the unique
 * key, the target and the body of the message before it; a service that reuses a message object changes one of the last two.
 *
 * <p>One gateway reads a topic at all brokers, so it remembers the latest messages. A reader that has just begun asks the index
 * of its broker too. Any thread.
 */
public final class RepeatedSends {

    /** By default, the SDKs give up after 3 to 10 s. */
    static final long WINDOW_MILLIS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(RepeatedSends.class);
    private static final int MOST_KEPT = 50_000;

    /** They decide who gets a message, and when. */
    private static final List<String> TARGET = List.of(
            MessageProperties.UNIQUE_KEY,
            MessageProperties.TOPIC,
            MessageProperties.SECOND_TOPIC,
            MessageProperties.DISPATCH_LIST,
            MessageConst.PROPERTY_TIMER_DELIVER_MS,
            MessageConst.PROPERTY_TIMER_DELAY_MS,
            MessageConst.PROPERTY_TIMER_DELAY_SEC);

    private final Index index;
    private final Meters.Counter repeats;

    /** By handler and target. Guarded by this. */
    private final Cache<HashCode, Handled> latest =
            CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MOST_KEPT).build();

    /** Finds the messages with a unique key. */
    @FunctionalInterface
    public interface Index {
        CompletionStage<List<MessageExt>> findAll(Broker broker, String topic, String key);
    }

    record Send(Broker broker, int queueId, long bornAtMillis, long storedAtMillis, long bodyHash) {
        static Send of(Broker broker, MessageExt stored) {
            byte[] body = Objects.requireNonNullElse(stored.getBody(), new byte[0]);
            return new Send(
                    broker,
                    stored.getQueueId(),
                    stored.getBornTimestamp(),
                    stored.getStoreTimestamp(),
                    Hashing.murmur3_128().hashBytes(body).asLong());
        }

        /**
         * A send that equals the other in all fields is the same message, or is in the same batch: RocketMQ 5.2 gives
         * all messages of a batch one key. See {@code QueueDispatcherTest#addsEqualMessagesOfABatchThatShareItsKey}.
         */
        boolean repeats(Send other) {
            return bodyHash == other.bodyHash
                    && Math.abs(bornAtMillis - other.bornAtMillis) <= WINDOW_MILLIS
                    && !equals(other);
        }
    }

    /** @param done completes when the light queues have the message */
    record Handled(Send send, long position, CompletableFuture<Void> done) {
        Broker broker() {
            return send.broker;
        }

        boolean mayBeLost() {
            return done.isCompletedExceptionally() || send.broker.isOfEarlierGeneration(position);
        }
    }

    public RepeatedSends(Index index, Meters meters) {
        this.index = index;
        this.repeats = meters.counter("mqtt_feed_repeats");
    }

    static boolean concern(Dispatch message) {
        return message.message().qos() == Qos.EXACTLY_ONCE
                && !message.queues().isEmpty()
                && MessageCodec.uniqueKey(message.stored()) != null;
    }

    /** Returns the message that this one repeats. If there is none, remembers this one. */
    synchronized @Nullable Handled add(String handler, Broker broker, Dispatch message) {
        HashCode target = targetOf(handler, message.stored());
        Send send = Send.of(broker, message.stored());
        Handled before = latest.getIfPresent(target);
        // After a failure the reader goes back, and meets a message that is older than the remembered message. That is
        // no repeat (QueueDispatcherTest#doesNotTakeAMessageThatItReadsAgainForTheRepeatOfALaterOne).
        boolean isReadAgain =
                before != null && before.send.broker.equals(broker) && before.position > message.position();
        // If the first send has failed or its broker has lost it, the repeat is all that subscribers can get
        // (QueueDispatcherTest#addsARepeatWhoseFirstSendHasFailed).
        if (before != null && !isReadAgain && send.repeats(before.send) && !before.mayBeLost()) {
            repeats.increment();
            return before;
        }
        latest.put(target, new Handled(send, message.position(), message.done()));
        return null;
    }

    /** Whether a message repeats an earlier one of its broker. Fails with RETRY. */
    CompletionStage<Boolean> isInIndex(Broker broker, MessageExt stored) {
        HashCode target = targetOf("", stored);
        return index.findAll(broker, stored.getTopic(), Objects.requireNonNull(MessageCodec.uniqueKey(stored)))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("broker={} refuses the search for a repeated send: {}", broker, fault.toString());
                    return List.of();
                })
                .thenApply(all -> {
                    boolean isRepeat = all.stream()
                            .filter(each -> each.getCommitLogOffset() < stored.getCommitLogOffset())
                            .filter(each -> !MessageCodec.isFromGateway(each)
                                    && targetOf("", each).equals(target))
                            .max(Comparator.comparingLong(MessageExt::getCommitLogOffset))
                            .filter(before -> Send.of(broker, stored).repeats(Send.of(broker, before)))
                            .isPresent();
                    repeats.add(isRepeat ? 1 : 0);
                    return isRepeat;
                });
    }

    private static HashCode targetOf(String handler, MessageExt stored) {
        Hasher hasher = Hashing.murmur3_128().newHasher().putUnencodedChars(handler + ' ' + stored.getTopic());
        TARGET.forEach(name -> hasher.putChar('\0').putUnencodedChars(String.valueOf(stored.getProperty(name))));
        return hasher.hash();
    }
}
