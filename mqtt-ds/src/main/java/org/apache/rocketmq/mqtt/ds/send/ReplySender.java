// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.ReplyAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the answers of devices to RocketMQ producers that wait in {@code request()}. Asks the broker that stored the
 * request first, then each of the others once. An answer that no producer takes is counted and dropped, as the
 * producer's wait is short. Any thread.
 */
final class ReplySender {

    private static final Logger LOG = LoggerFactory.getLogger(ReplySender.class);

    private final Cluster cluster;
    private final long timeoutMillis;
    private final Meters.Counter unwanted;

    ReplySender(Cluster cluster, long timeoutMillis, Meters meters) {
        this.cluster = cluster;
        this.timeoutMillis = timeoutMillis;
        this.unwanted = meters.discard("reply_unwanted");
    }

    /** Completes when a producer has the answer or it is dropped. Fails with UNWANTED without a permit. */
    CompletionStage<Void> send(Message answer, String topic, BooleanSupplier permit) {
        if (!permit.getAsBoolean()) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.UNWANTED, "topic " + answer.topic() + ": another gateway may send the answer now"));
        }
        ReplyAddress address = ReplyAddress.of(answer.topic());
        if (address == null) {
            drop(answer, "the topic names no waiting producer");
            return CompletableFuture.completedStage(null);
        }
        MessageCodec.Encoded encoded =
                MessageCodec.encodeForServices(answer, cluster.calls().newKey());
        if (encoded.body().size() > SendSettings.LARGEST_MESSAGE) {
            drop(answer, "it has " + encoded.body().size() + " bytes with its properties");
            return CompletableFuture.completedStage(null);
        }
        encoded.properties()
                .putAll(Map.of(
                        MessageConst.PROPERTY_MESSAGE_TYPE, MixAll.REPLY_MESSAGE_FLAG,
                        MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT, address.producer(),
                        MessageConst.PROPERTY_CORRELATION_ID, address.request()));
        Deque<Broker> brokers = new ArrayDeque<>();
        for (Broker broker : cluster.answering()) {
            if (broker.name().equals(address.broker())) {
                brokers.addFirst(broker);
            } else {
                brokers.addLast(broker);
            }
        }
        return sendToNext(answer, topic, encoded, brokers, "no broker is available");
    }

    private CompletionStage<Void> sendToNext(
            Message answer, String topic, MessageCodec.Encoded encoded, Deque<Broker> brokers, String lastProblem) {
        Broker broker = brokers.poll();
        if (broker == null) {
            drop(answer, lastProblem);
            return CompletableFuture.completedStage(null);
        }
        return cluster.calls()
                .replies()
                .send(broker, topic, encoded.properties(), encoded.body().bytes(), timeoutMillis)
                .exceptionally(Throwable::toString)
                .thenCompose(problem -> problem.isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : sendToNext(answer, topic, encoded, brokers, broker + ": " + problem));
    }

    private void drop(Message answer, String reason) {
        unwanted.increment();
        LOG.debug("client={} topic={} answer dropped: {}", answer.publisher(), answer.topic(), reason);
    }
}
