// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle session with the filters "a" and "b" is offered messages of "a", which broker "x" has yet to store. */
final class OfferedMessagesTest {
    private final ScriptedSession session = new ScriptedSession();
    private final SessionDelivery delivery = session.delivery;
    private final QueueSubscription subscription = session.subscribe("a", 1);
    private final QueueSubscription other = session.subscribe("b", 2);
    private final ScriptedSession.Queue queue = session.queue("a", "x");

    @AfterEach
    void close() {
        session.close();
    }

    private final class Offered {
        final Message message;
        final CompletableFuture<Offer.Place> place = new CompletableFuture<>();
        boolean isHurried;
        boolean isOnItsWay = true;

        Offered(String payload, long sinceNanos) {
            message = ScriptedSession.message("a", payload, 1);
            give(new Offer(message, "x", sinceNanos, () -> isHurried = true, place, () -> isOnItsWay, -1));
        }

        /** The broker stores the message, and answers. */
        long store() {
            long position = queue.storeUnannounced(message);
            answer(position);
            return position;
        }

        void answer(long position) {
            place.complete(new Offer.Place("x", position, -1));
            session.run();
        }
    }

    private Offered offer(String payload) {
        return new Offered(payload, session.nanos());
    }

    private void give(Offer offer) {
        Objects.requireNonNull(subscription.watch).onOffer(offer);
        session.run();
    }

    private void offerStored(String payload, long position) {
        give(Offer.ofStored(
                ScriptedSession.message("a", payload, 1), new Offer.Place("x", position, -1), session.nanos()));
    }

    private void assertDeclines(Offered offered) {
        assertThat(session.received()).isEmpty();
        assertThat(delivery.awaitsPlaces()).isFalse();
        assertThat(offered.isHurried).isTrue();
    }

    @Test
    void sendsAnOfferAtOnceAndNotAgainFromItsQueue() {
        Offered offered = offer("m");
        assertThat(session.received()).containsExactly("m");
        assertThat(offered.isHurried).isFalse();
        assertThat(session.writer.changes).isEmpty();

        long position = offered.store();
        assertThat(session.writer.inFlight()).containsExactly(position);
        assertThat(session.writer.positions).containsKey(queue.name());

        queue.read();
        assertThat(session.received()).isEmpty();
        assertThat(session.writer.positions).containsEntry(queue.name(), position + 1);
    }

    @Test
    void anEntryThatIsReadBeforeItsPlaceIsKnownWaitsAndHurriesTheSender() {
        Offered offered = offer("m");
        long position = queue.storeUnannounced(offered.message);
        queue.storeAndRead("next", 1);
        assertThat(session.received()).containsExactly("m");
        assertThat(offered.isHurried).isTrue();

        offered.answer(position);
        assertThat(session.received()).containsExactly("next");
    }

    @Test
    void takesNoFurtherOfferWhileSomethingWaitsForThePlaces() {
        offer("first");
        delivery.afterPlaces(changes -> {});

        offer("second");

        assertThat(session.received()).containsExactly("first");
    }

    @Test
    void keepsALimitedNumberOfAcknowledgedMessagesWithoutAPlace() {
        for (int packetId = 1; packetId <= 300; packetId++) {
            offer("m");
            delivery.pubAck(packetId);
        }

        assertThat(session.received()).hasSize(256);
        assertThat(session.writer.changes).isEmpty();
    }

    @Test
    void declinesWhileTheLeaseIsInDoubt() {
        session.isLeaseUnchecked = true;

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileTheClientAwaitsAPubAckAndHurriesThat() {
        ScriptedSession.PubAck ack = new ScriptedSession.PubAck();
        delivery.follow(ack);

        assertDeclines(offer("m"));
        assertThat(ack.isHurried).isTrue();
    }

    @Test
    void declinesWhileAMessageOfTheLastConnectionCannotBeRead() {
        session.brokers.reads.put(
                "x", CompletableFuture.failedFuture(new GatewayException(GatewayException.Category.RETRY, "away")));
        delivery.resume(
                List.of(new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue.name(), "x", 0, 50))));
        session.run();

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileTheWindowIsFull() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> queue.storeAndRead("fills", 1));
        session.received();

        assertDeclines(offer("m"));
    }

    @Test
    void declinesAMessageThatItMayHaveSentFromItsQueue() {
        long since = session.nanos();
        queue.storeAndRead("m", 1);
        assertThat(session.received()).containsExactly("m");

        assertDeclines(new Offered("m", since));
    }

    @Test
    void declinesTheOffersThatFollowADeclinedOne() {
        long since = session.nanos();
        session.client.isWritable = false;
        assertDeclines(new Offered("first", since));
        session.client.isWritable = true;

        assertDeclines(new Offered("second", since));
    }

    @Test
    void declinesIfASubscriptionIsNewerThanAnUnannouncedMessage() {
        long since = session.nanos();
        session.subscribe("c", 1);

        assertDeclines(new Offered("m", since));
    }

    @Test
    void declinesDuringAPauseAndIfAMessageIsOlderThanItsEnd() {
        delivery.sources.pause();
        assertDeclines(offer("first"));
        long since = session.nanos();
        delivery.sources.resume();

        assertDeclines(new Offered("second", since));
    }

    @Test
    void declinesWhileAMessageWaitsForItsRecord() {
        session.queue("b", "x").storeAndRead("recorded", 2);

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileAnotherQueueExpectsAMessage() {
        session.queue("b", "x").store("earlier", 1);

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileAnotherBrokerHasAMessageBeforeACut() {
        session.queue("b", "y").store("earlier", 1);
        session.brokers.cuts.add(session.brokers.recentPoint());

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileAnotherBrokerHasABacklog() {
        other.at("y");
        session.queue("b", "y").store("earlier", 1);

        assertDeclines(offer("m"));
    }

    @Test
    void declinesAMessageThatAnotherFilterMatchesToo() {
        session.subscribe("#", 1);

        assertDeclines(offer("m"));
    }

    @Test
    void declinesBeforeTheSubAck() {
        subscription.awaitConfirmation();

        assertDeclines(offer("m"));
    }

    @Test
    void declinesWhileTheSubscriptionEnds() {
        delivery.beginEnd(subscription);

        assertDeclines(offer("m"));
    }

    @Test
    void declinesAfterTheQosWasLowered() {
        subscription.grant(new Subscription(new TopicFilter("a"), Qos.AT_MOST_ONCE));

        assertDeclines(offer("m"));
    }

    @Test
    void declinesAMessageThatTheClientMayNotRead() {
        subscription.restrictTo(topic -> false);

        assertDeclines(offer("m"));
    }

    @Test
    void takesAStoredMessageThatOnlyItsOwnQueueExpects() {
        offerStored("m", queue.store("m", 1));
        assertThat(session.received()).containsExactly("m");

        queue.read();
        assertThat(session.received()).isEmpty();
    }

    @Test
    void declinesAStoredMessageWhileAnotherQueueExpectsOne() {
        session.queue("b", "x").store("earlier", 1);

        offerStored("m", queue.store("m", 1));

        assertThat(session.received()).isEmpty();
    }

    @Test
    void declinesAStoredMessageWhileAnotherBrokerHasAMessageBeforeACut() {
        session.queue("b", "y").store("earlier", 1);
        session.brokers.cuts.add(session.brokers.recentPoint());

        offerStored("m", queue.store("m", 1));

        assertThat(session.received()).isEmpty();
    }

    @Test
    void declinesAStoredMessageThatMayBeOneWithoutAPlace() {
        Offered offered = offer("m");

        offerStored("m", queue.storeUnannounced(offered.message));

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void declinesAStoredMessageThatItHasPassed() {
        offerStored("before the start", 50);
        long position = queue.storeAndRead("m", 1);
        offerStored("m", position);
        long ahead = queue.store("ahead", 1);
        offerStored("ahead", ahead);
        offerStored("ahead", ahead);

        assertThat(session.received()).containsExactly("m", "ahead");
    }

    @Test
    void declinesAStoredMessageWithoutItsRoute() {
        subscription.awaitRoute();

        offerStored("m", queue.store("m", 1));

        assertThat(session.received()).isEmpty();
    }

    @Test
    void recordsMessagesInFlightInTheOrderOfTheirSending_MQTT_4_6_0_1() {
        Offered first = offer("first");
        long second = offer("second").store();
        assertThat(session.writer.changes).isEmpty();

        long position = first.store();

        assertThat(session.writer.inFlight()).containsExactly(position, second);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsAnAcknowledgedMessageWithoutWaitingForEarlierOnes(boolean isStoredFirst) {
        offer("first");
        Offered second = offer("second");
        if (isStoredFirst) {
            second.store();
            delivery.pubAck(2);
        } else {
            delivery.pubAck(2);
            second.store();
        }

        assertThat(session.writer.positions).containsKey(queue.name());
    }

    @Test
    void recordsNothingForAMessageThatWasNotStored() {
        offer("m").place.complete(Offer.Place.NOWHERE);

        assertThat(delivery.awaitsPlaces()).isFalse();
        assertThat(session.writer.changes).isEmpty();
    }

    @Test
    void storesNoPositionOfASubscriptionThatHasEnded() {
        Offered offered = offer("m");
        delivery.unsubscribe(subscription);

        long position = offered.store();

        assertThat(session.writer.inFlight()).containsExactly(position);
        assertThat(session.writer.positions).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addsALatePlaceToTheLastChangesOfTheConnection(boolean isAcknowledged) {
        Offered offered = offer("m");
        if (isAcknowledged) {
            delivery.pubAck(1);
        }
        List<SessionChange> last = new ArrayList<>();
        delivery.close();
        delivery.afterPlaces(last::addAll);
        assertThat(offered.isHurried).isTrue();

        long position = offered.store();

        assertThat(last)
                .startsWith(new SessionChange.SentAhead(queue.name(), "x", List.of(position)))
                .hasSize(isAcknowledged ? 1 : 2);
    }

    @Test
    void waitsForASlowBrokerButNotAfterAFailure() {
        Duration patience = TestSettings.defaults().takeoverTimeout;
        Offered offered = offer("m");
        session.queue("b", "y").storeAndRead("waits", 1);
        session.pass(patience);
        assertThat(session.received()).containsExactly("m");

        offered.isOnItsWay = false;
        session.pass(patience);
        assertThat(session.received()).containsExactly("waits");
    }

    @Test
    void aPlaceThatComesAfterTheWaitIsRecordedAndEndsNoLaterWait() {
        Offered stuck = offer("stuck");
        Offered late = offer("late");
        stuck.isOnItsWay = false;
        late.isOnItsWay = false;
        delivery.afterPlaces(changes -> {});
        session.pass(TestSettings.defaults().takeoverTimeout);
        offer("next");

        long position = late.store();
        assertThat(session.writer.inFlight()).containsExactly(position);

        stuck.store();
        assertThat(delivery.awaitsPlaces()).isTrue();
    }

    @Test
    void hurriesTheSenderOnlyWhenASourceHasAMessage() {
        queue.storeAndRead("earlier", 1);
        Offered offered = offer("m");
        queue.tell();
        assertThat(offered.isHurried).isFalse();

        queue.storeAndRead("waits", 1);

        assertThat(offered.isHurried).isTrue();
    }

    @Test
    void aTurnThatWasDueBeforeTheOfferSendsNothing() {
        queue.storeAndRead("earlier", 1);
        session.received();
        Message message = ScriptedSession.message("a", "m", 1);
        delivery.brokersChanged();
        delivery.offered.offer(
                subscription,
                new Offer(message, "x", session.nanos(), () -> {}, new CompletableFuture<>(), () -> true, -1));

        queue.storeAndRead("m", 1);

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void declinesWhileAMessageOfAnotherBrokerWaitsForItsTurn() {
        session.queue("b", "y").storeAndRead("live", 1);
        session.client.isWritable = false;
        session.queue("b", "y").storeAndRead("earlier", 1);
        session.client.isWritable = true;
        session.received();

        assertDeclines(offer("m"));
    }

    @Test
    void aCleanSessionTakesOffers() {
        session.writer.isStored = false;

        offer("m");

        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void onlyAQueueWithOneSubscriptionOfQos1Or2IsOfferedMessages() {
        assertThat(Objects.requireNonNull(session.subscribe("c", 0).watch).takesOffers())
                .isFalse();
        assertThat(Objects.requireNonNull(subscription.watch).takesOffers()).isTrue();

        session.subscribeOther("a");

        assertThat(Objects.requireNonNull(subscription.watch).takesOffers()).isFalse();
    }

    @Test
    void aGroupIsOfferedNothing() {
        try (ScriptedSession group = new ScriptedSession(Receiver.ofNamedQueue(ScriptedSession.CLIENT, 1))) {
            assertThat(group.subscribe("a", 1).takesOffers()).isFalse();
        }
    }

    @Test
    void declinesWhileRetainedMessagesOfTheSubscriptionAreDue() {
        subscription.hasRetainedQueries = true;

        assertDeclines(offer("m"));
    }

    @Test
    void aMessageWithoutItsPlaceStaysInFlightAfterItsTimeout() {
        try (ScriptedSession mqtt3 =
                new ScriptedSession(new Receiver(ScriptedSession.CLIENT, 2, true, false, true, true))) {
            Message message = ScriptedSession.message("a", "m", 1);
            mqtt3.delivery.offered.offer(
                    mqtt3.subscribe("a", 1),
                    new Offer(message, "x", mqtt3.nanos(), () -> {}, new CompletableFuture<>(), () -> true, -1));

            IntStream.range(0, 5).forEach(i -> mqtt3.pass(TestSettings.defaults().retryAfter));

            assertThat(mqtt3.delivery.inFlight(1)).isNotNull();
        }
    }
}
