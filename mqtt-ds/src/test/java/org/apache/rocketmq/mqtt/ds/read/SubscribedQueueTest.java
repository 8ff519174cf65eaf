// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.fetch.LateCopies;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals.Arrival;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SubscribedQueueTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%a");
    private static final long FIRST_MARK = 700;

    private final Broker broker = Brokers.knownTo(FIRST_MARK);
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final LmqMeters meters = new LmqMeters(new CountingMeters());
    private final SubscribedQueue queue = new SubscribedQueue(QUEUE, this::createReader);
    private long start = -1;

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void aResumedSubscriberReadsAllMessagesOfANewBroker() {
        queue.add(subscriber(StartPoint.EARLIEST, true));
        SharedQueueReader reader = readerAfterAnArrival();
        assertThat(start).isZero();
        assertThat(reader.view.defaultStart()).isZero();
    }

    @Test
    void aNewSubscriberSkipsWhatANewBrokerAlreadyHad() {
        queue.add(subscriber(StartPoint.EARLIEST, false));
        SharedQueueReader reader = readerAfterAnArrival();
        assertThat(start).isEqualTo(FIRST_MARK);
        assertThat(reader.view.defaultStart()).isEqualTo(FIRST_MARK);
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 900L)), true));
        assertThat(reader.view.defaultStart()).isEqualTo(FIRST_MARK);
        queue.add(subscriber(StartPoint.EARLIEST, true));
        assertThat(reader.view.defaultStart()).isZero();
    }

    @Test
    void theReaderStartsAtTheEarliestPositionOfAllSubscribers() {
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 900L)), true));
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 800L)), false));
        readerAfterAnArrival();
        assertThat(start).isEqualTo(800);
    }

    @Test
    void anArrivalBeforeTheFirstSubscriberOpensNoReader() {
        assertThat(queue.onArrival(broker, 900, null, null))
                .as("nothing reads the message")
                .isFalse();
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 800L)), false));
        readerAfterAnArrival();
        assertThat(start).isEqualTo(800);
    }

    @Test
    void aReaderDoesNotWaitForAMessageBeforeItsStart() {
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 900L)), false));
        assertThat(queue.onArrival(broker, 850, null, null)).isFalse();
        assertThat(queue.readers()).isEmpty();
        assertThat(readerAfterAnArrival().latestArrival()).isEqualTo(ArrivalListener.UNKNOWN);
    }

    @Test
    void aSubscriberThatComesWhileTheReaderStartsLearnsOfOlderMessages() {
        queue.add(subscriber(new StartPoint(Map.of(broker.name(), 900L)), false));
        SharedQueueReader reader = readerAfterAnArrival();
        List<SharedQueue> signalled = new ArrayList<>();
        StartPoint older = new StartPoint(Map.of(broker.name(), 800L));
        queue.add(new SubscribedQueue.Subscriber(older, false, signalled::add, Runnable::run));
        queue.signalOlder(reader.view, start);
        assertThat(signalled).isEqualTo(List.of(reader.view));
    }

    @Test
    void theNextSubscriberLearnsOfArrivalsThatAClosedQueueReceived() {
        SubscribedQueue.Subscriber leaving = subscriber(StartPoint.EARLIEST, false);
        RecentArrivals arrivals = new RecentArrivals(1, System::nanoTime);
        queue.add(leaving);
        assertThat(queue.onArrival(broker, 900, null, null)).isTrue();

        assertThat(queue.remove(leaving, arrivals)).isTrue();

        assertThat(arrivals.of(QUEUE)).containsExactly(new Arrival(broker, 900, true));
        assertThat(queue.onArrival(broker, 901, null, null))
                .as("nothing reads the message")
                .isFalse();
        assertThat(queue.add(leaving)).isFalse();
        assertThat(queue.remove(leaving, arrivals)).as("removed before").isFalse();
    }

    @Test
    void aSubscriberNeedsTheEarlyArrivalsFromItsStartPointOn() {
        SubscribedQueue.Subscriber subscriber = subscriber(new StartPoint(Map.of(broker.name(), 100L)), false);
        assertThat(subscriber.needs(new Arrival(broker, 100, false))).isTrue();
        assertThat(subscriber.needs(new Arrival(broker, 99, true))).isFalse();
        assertThat(subscriber.needs(new Arrival(broker, ArrivalListener.UNKNOWN, true)))
                .isFalse();
    }

    @Test
    void aSubscriberThatComesAfterTheMessagesWereReadLearnsOfThem() {
        StartPoint from = new StartPoint(Map.of(broker.name(), 800L));
        queue.add(subscriber(from, false));
        SharedQueueReader reader = readerAfterAnArrival();
        reader.window.startAt(new QueueWindow.Start(0, 800, 0));
        reader.window.append(List.of(StoredMessage.undeliverable(0, 900, 0)));
        List<SharedQueue> signalled = new ArrayList<>();

        queue.add(new SubscribedQueue.Subscriber(from, false, signalled::add, Runnable::run));

        assertThat(signalled).isEqualTo(List.of(reader.view));
    }

    @Test
    void offersBeginOnlyAfterAnOwnMessageAtTheSameBroker_MQTT_4_6_0_5() {
        Session session = join(false);

        assertThat(queue.offer(offer())).isFalse();
        queue.announcedAt = "another";
        assertThat(queue.offer(offer())).isFalse();
        queue.announcedAt = broker.name();
        assertThat(queue.offer(offer())).isTrue();

        assertThat(session.offers).isOne();
    }

    @Test
    void aQueueWithSeveralSubscribersLeavesNoneWaitingForADeferredWrite() {
        join(false);
        join(false);
        queue.announcedAt = broker.name();

        assertThat(queue.offer(offer())).as("the write must not wait").isFalse();
    }

    @Test
    void aStoredMessageIsNotOfferedWhileTheSubscriberMayHaveMissedOthers_MQTT_4_6_0_5() {
        Session session = join(true);

        queue.offerFirst(broker, offer());

        assertThat(session.offers).isZero();
    }

    @Test
    void aStoredMessageIsNotOfferedAfterASearchAtASlave_MQTT_4_6_0_5() {
        Session session = join(true);
        Brokers.polled(broker, FIRST_MARK);
        CompletableFuture<Found> atSlave = new CompletableFuture<>();
        queue.readMissed(broker, callsAt(broker), null, search -> atSlave);
        Brokers.remove(broker);
        atSlave.complete(new Found(3, 3, 0));

        queue.offerFirst(broker, offer());

        assertThat(session.offers).isZero();
    }

    @Test
    void aStoredMessageIsOfferedToANewSubscriberUnlessACheckIsDue_MQTT_4_6_0_5() {
        Session session = join(false);
        queue.offerFirst(broker, offer());
        assertThat(session.offers).isOne();

        queue.checks.add(1, 0);
        queue.offerFirst(broker, offer());
        assertThat(session.offers).isOne();
    }

    private static final class Session implements QueueListener, Offer.Taker {
        int offers;

        @Override
        public void onNews(SharedQueue shared) {}

        @Override
        public boolean takesOffers() {
            return true;
        }

        @Override
        public void onOffer(Offer offer) {
            offers++;
        }
    }

    private Session join(boolean isResumed) {
        Session session = new Session();
        queue.add(new SubscribedQueue.Subscriber(StartPoint.EARLIEST, isResumed, session, Runnable::run));
        return session;
    }

    private Offer offer() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        return Offer.ofStored(message, new Offer.Place(broker.name(), 900, -1), 0);
    }

    private SharedQueueReader readerAfterAnArrival() {
        assertThat(queue.onArrival(broker, ArrivalListener.UNKNOWN, null, null)).isTrue();
        return Objects.requireNonNull(queue.readers().get(broker));
    }

    private SharedQueueReader createReader(SubscribedQueue subscribed, Broker at, long from) {
        start = from;
        return new SharedQueueReader(
                subscribed,
                callsAt(at),
                from,
                Contexts.of(Brokers.silent(), scheduler, meters, asked -> CompletableFuture.completedStage(null)));
    }

    private QueueReader callsAt(Broker at) {
        return new QueueReader(
                Brokers.silent(),
                Buckets.ownQueue(Brokers.silent(), at, QUEUE),
                meters,
                new RecentBursts(),
                new LateCopies(),
                QueueReader.Replication.NOT_AWAITED);
    }

    private static SubscribedQueue.Subscriber subscriber(StartPoint from, boolean resumed) {
        return new SubscribedQueue.Subscriber(from, resumed, shared -> {}, Runnable::run);
    }
}
