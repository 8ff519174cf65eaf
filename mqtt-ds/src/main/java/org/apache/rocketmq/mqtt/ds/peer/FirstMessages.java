// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.apache.rocketmq.mqtt.ds.read.MissedMessageSweep;
import org.apache.rocketmq.mqtt.ds.read.SubscribedQueues;

/**
 * Offers a service's stored message to a subscriber whose queue has no reader yet, as for most commands to a fleet.
 * Otherwise the subscriber would wait until a new reader has found the message at the broker. Thread-safe.
 */
final class FirstMessages {
    private static final int MOST_SENDERS = 4_096;

    private final SubscribedQueues queues;
    private final MissedMessageSweep sweep;

    /**
     * For each sender, the log position of the first message that it has announced here. The sender announces all its
     * later messages. Earlier messages are known only from the feed.
     */
    private final Cache<Sender, Long> starts =
            CacheBuilder.newBuilder().maximumSize(MOST_SENDERS).build();

    /** One run of a reader of services' messages, for one broker, as long as no notice of its gateway was lost. */
    private record Sender(long stream, long run, String broker) {}

    FirstMessages(SubscribedQueues queues, MissedMessageSweep sweep) {
        this.queues = queues;
        this.sweep = sweep;
    }

    /** To be called before the message is announced. */
    void offer(QueueName queue, Broker broker, long position, Content content, DispatchRun run) {
        if (!Offer.suits(content.message()) || !queues.lacksReader(queue, broker)) {
            return;
        }
        Long start = starts.asMap().putIfAbsent(new Sender(content.stream(), run.id(), broker.name()), position);
        // The former reader of the topic, or a lost notice, may have left an earlier command in this queue. The offer
        // would overtake it [MQTT-4.6.0-5]. So the feed must have shown all entries before this sender's start.
        // (CommandCostTest#aFirstCommandDoesNotOvertakeOneWhoseNoticeWasLost_MQTT_4_6_0_5) And the subscription must be
        // so old that its messages are in the feed, with no check open.
        // (CommandCostTest#aDeviceThatHasJustComeReadsItsQueueFirst_MQTT_4_6_0_5)
        if (start != null && queues.hasFeedPassed(broker, start) && sweep.isSettled(queue)) {
            Offer.Place place =
                    new Offer.Place(broker.name(), position, content.part().number());
            queues.offerFirst(
                    queue,
                    broker,
                    Offer.ofStored(content.message(), place, broker.host().nanos()));
        }
    }
}
