// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.port.Offer.Place;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@linkplain Offer offered} messages to a client that has nothing else to get, and records them when their
 * places in the log are known. A session knows its messages only by their log positions. If it read its queues before
 * it had the place, it would find the same message there, and send it twice. So until then it sends nothing but further
 * offers. See {@code OfferedMessagesTest#anEntryThatIsReadBeforeItsPlaceIsKnownWaitsAndHurriesTheSender}.
 *
 * <p>Event loop only; ends when the session has ended and no place is awaited.
 */
final class OfferedMessages {

    /** Most messages without a place. The client may have acknowledged them, so its window is no limit. */
    private static final int MOST = 256;

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final SessionMerges merges;
    /** Null while no place is awaited. */
    private @Nullable Hold hold;

    /** A time in which the other sources wait. */
    private static final class Hold {
        /** In the order in which they were sent, which the next connection must keep [MQTT-4.6.0-1]. */
        final ArrayDeque<Sent> sent = new ArrayDeque<>(1);

        final List<Runnable> atEnd = new ArrayList<>(0);
        /** What the writer has not got, because the session had ended. */
        final List<SessionChange> lastChanges = new ArrayList<>(0);
        /** Null until something waits for the end. */
        @Nullable
        Future<?> check;
    }

    private static final class Sent {
        final QueueSubscription subscription;
        final Offer offer;
        final Delivery delivery;

        @Nullable
        Place place;

        boolean isAcknowledged;
        boolean isRecorded;
        /** The error code of the PUBACK; 0 if there was none. */
        int refusal;

        Sent(QueueSubscription subscription, Offer offer, Delivery delivery) {
            this.subscription = subscription;
            this.offer = offer;
            this.delivery = delivery;
        }
    }

    OfferedMessages(DeliveryContext context, InflightWindow window, SourceScheduler sources, SessionMerges merges) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.merges = merges;
    }

    void offer(QueueSubscription subscription, Offer offer) {
        if (isFreeFor(subscription, offer) && subscription.takes(offer) && !overlaps(subscription, offer)) {
            send(subscription, offer);
        } else {
            // The message will come through its queue. Later offers of its sender would overtake it, so they are
            // declined too until it is announced (OfferedMessagesTest#declinesTheOffersThatFollowADeclinedOne).
            sources.noteChange();
            // The sender delays its write for a batch only as long as no subscriber waits for it.
            offer.hurry().run();
            context.output.hurryAck();
        }
    }

    /** Whether the session can send an offered message now, without repeating or overtaking a message. */
    private boolean isFreeFor(QueueSubscription subscription, Offer offer) {
        // If something waits for the places, further offers would prolong its wait without end
        // (OfferedMessagesTest#takesNoFurtherOfferWhileSomethingWaitsForThePlaces).
        return (hold == null || (hold.check == null && hold.sent.size() < MOST))
                // The routes may have ended with the lease, so earlier messages may be unannounced
                // (OfferedMessagesTest#declinesWhileTheLeaseIsInDoubt).
                && !context.loop.scheduler.awaitsLease()
                // The message may answer a message of the client, and must follow that PUBACK
                // (OfferedMessagesTest#declinesWhileTheClientAwaitsAPubAckAndHurriesThat).
                && !context.output.awaitsAck()
                // The messages in flight of the last connection come first
                // (OfferedMessagesTest#declinesWhileAMessageOfTheLastConnectionCannotBeRead).
                && window.resender() == null
                && window.room() > 0
                // The offer may have waited for the event loop. If the session has sent a message since, that may have
                // been this message, from its queue
                // (OfferedMessagesTest#declinesAMessageThatItMayHaveSentFromItsQueue). If it has got a subscription
                // since, it may need an earlier message of the sender that it was not offered
                // (OfferedMessagesTest#declinesIfASubscriptionIsNewerThanAnUnannouncedMessage).
                && sources.isIdleSince(offer.sinceNanos())
                // A stored message may be the same as a message that awaits its place
                // (OfferedMessagesTest#declinesAStoredMessageThatMayBeOneWithoutAPlace).
                && (offer.storedAt() < 0
                        ? merges.areAtEnd(offer.broker())
                        : hold == null && merges.isNext(subscription, offer.broker(), offer.storedAt()));
    }

    /**
     * One copy would have to serve several subscriptions, which only the queues can record.
     * See {@code OfferedMessagesTest#declinesAMessageThatAnotherFilterMatchesToo}.
     */
    private boolean overlaps(QueueSubscription subscription, Offer offer) {
        return !merges.overlapping(subscription, offer.message(), Long.MAX_VALUE, offer.broker())
                .isEmpty();
    }

    private void send(QueueSubscription subscription, Offer offer) {
        if (hold == null) {
            hold = new Hold();
            sources.hold(this::hurry);
        }
        Hold held = hold;
        Message message = offer.message();
        long now = context.loop.host.millis();
        Sent sent = new Sent(subscription, offer, window.addUnplaced(subscription.queue, offer.broker(), now));
        held.sent.add(sent);
        context.meters.early.increment();
        context.meters.beforeStored.add(offer.storedAt() < 0 ? 1 : 0);
        context.output.write(new OutgoingMessage(
                message,
                Qos.AT_LEAST_ONCE,
                sent.delivery.packetId(),
                sent.delivery.source(),
                subscription.options,
                now,
                Expiry.whileConnected(message, now),
                false,
                false));
        context.output.flush();
        context.call(offer::place, place -> placed(held, sent, place), context.owner::fail);
    }

    /** @param refusal the error code of the PUBACK; 0 if it has none */
    void acknowledged(int packetId, int refusal) {
        if (hold == null) {
            return;
        }
        // An acknowledged message stays here until it has its place, and a later message may have its packet id by
        // then.
        for (Iterator<Sent> latestFirst = hold.sent.descendingIterator(); latestFirst.hasNext(); ) {
            Sent sent = latestFirst.next();
            if (sent.delivery.packetId() == packetId) {
                sent.isAcknowledged = true;
                sent.refusal = Math.max(sent.refusal, refusal);
                record(hold, sent);
                return;
            }
        }
    }

    private void placed(Hold held, Sent sent, Place place) {
        sent.place = place;
        // Places can come in any order. Messages in flight are recorded in the order of their sending, in which the
        // next connection repeats them
        // (OfferedMessagesTest#recordsMessagesInFlightInTheOrderOfTheirSending_MQTT_4_6_0_1). An acknowledged message
        // is not repeated, and need not wait
        // (OfferedMessagesTest#recordsAnAcknowledgedMessageWithoutWaitingForEarlierOnes). Neither does a place that
        // comes after checkLater has given up: the queue may read the entry at any moment.
        if (sent.isAcknowledged || held != hold) {
            record(held, sent);
        }
        while (!held.sent.isEmpty() && held.sent.element().place != null) {
            record(held, held.sent.remove());
        }
        // The late place of a wait that was given up must not end the present wait
        // (OfferedMessagesTest#aPlaceThatComesAfterTheWaitIsRecordedAndEndsNoLaterWait).
        if (held.sent.isEmpty() && held == hold) {
            end(held);
        }
    }

    /** Stores in one write that the queue has passed the message, and that it is in flight. */
    private void record(Hold held, Sent sent) {
        Place place = sent.place;
        // NOWHERE: the write has failed, and the publisher will send the message again
        // (OfferedMessagesTest#recordsNothingForAMessageThatWasNotStored). If the session has ended and the wait is
        // over, its last changes are gone, and nothing can be added.
        if (sent.isRecorded || place == null || place.equals(Place.NOWHERE) || (held != hold && context.isClosed())) {
            return;
        }
        sent.isRecorded = true;
        QueueSubscription subscription = sent.subscription;
        merges.mergeOf(subscription, place.broker()).sent(place.position());
        Delivery.Queued source = place.in(subscription.queue);
        if (sent.refusal != 0) {
            context.omissions.report(OmittedMessages.refused(source, sent.refusal));
        }
        Delivery placed = new Delivery(sent.delivery.packetId(), Qos.AT_LEAST_ONCE, false, source);
        // The connection has ended before the place came, and its writer is closed. The last changes wait for the
        // place, or the next connection would find the message in its queue, and send it again
        // (OfferedMessagesTest#addsALatePlaceToTheLastChangesOfTheConnection).
        if (context.isClosed()) {
            QueueDelivery queue = subscription.at(place.broker());
            queue.sentAlready(place.position());
            held.lastChanges.add(new SessionChange.SentAhead(queue.queue(), queue.broker(), queue.sentAhead()));
            if (!sent.isAcknowledged) {
                held.lastChanges.add(new SessionChange.Sent(placed));
            }
            return;
        }
        window.place(sent.delivery, placed);
        // After an UNSUBSCRIBE the message stays in flight, but its queue must get no position again
        // (OfferedMessagesTest#storesNoPositionOfASubscriptionThatHasEnded).
        if (!subscription.isClosed()) {
            QueueDelivery queue = subscription.at(place.broker());
            queue.sentAlready(place.position());
            queue.onMoved();
            queue.changed();
        }
    }

    boolean awaitsPlaces() {
        return hold != null;
    }

    /**
     * Runs a task when no place is awaited, also after the end of the session. The task gets the changes that came too
     * late for the writer.
     */
    void afterPlaces(Consumer<List<SessionChange>> task) {
        Hold held = hold;
        if (held == null) {
            task.accept(List.of());
        } else {
            held.atEnd.add(() -> task.accept(held.lastChanges));
            hurry();
        }
    }

    /**
     * Something waits for the places. Asks the senders to write at once, and starts to watch them. Only the first call
     * has an effect.
     */
    void hurry() {
        Hold held = hold;
        if (held != null && held.check == null) {
            checkLater(held);
            List.copyOf(held.sent).forEach(each -> each.offer.hurry().run());
        }
    }

    /**
     * A slow broker is awaited, or the message would come twice. After a failure the place may never come: then the
     * session goes on without it, and the message may come again.
     * See {@code OfferedMessagesTest#waitsForASlowBrokerButNotAfterAFailure}.
     */
    private void checkLater(Hold held) {
        held.check = context.schedule(context.loop.settings.takeoverTimeout(), () -> {
            if (held.sent.stream()
                    .anyMatch(each ->
                            each.place == null && each.offer.isOnItsWay().getAsBoolean())) {
                checkLater(held);
            } else {
                held.sent.forEach(each -> record(held, each));
                end(held);
            }
        });
    }

    private void end(Hold held) {
        hold = null;
        if (held.check != null) {
            held.check.cancel(false);
        }
        sources.release();
        held.atEnd.forEach(Runnable::run);
    }
}
