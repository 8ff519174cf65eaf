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
 * Sends {@linkplain Offer offered} messages to a client that has nothing else to get, and records them when their places are
 * known. Until then the session sends no other message, since it could not tell these in its queues. Event loop only;
 * ends when the session has ended and no place is awaited.
 */
final class OfferedMessages {

    /** The client may have acknowledged them, so its window is no limit. */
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
            sources.noteChange(); // later offers must not overtake this one
            offer.hurry().run();
            context.output.hurryAck();
        }
    }

    /**
     * A session that has changed since the sender got its oldest message may have sent this one from its queue, or may
     * need an earlier one that it was not offered.
     */
    private boolean isFreeFor(QueueSubscription subscription, Offer offer) {
        return (hold == null || (hold.check == null && hold.sent.size() < MOST))
                && (!context.writer.isStored() || context.loop.sessions.storesSentAhead())
                && !context.loop.scheduler.awaitsLease()
                && !context.output.awaitsAck()
                && window.resender() == null
                && window.room() > 0
                && sources.isIdleSince(offer.sinceNanos())
                && (offer.storedAt() < 0
                        ? merges.areAtEnd(offer.broker())
                        : hold == null && merges.isNext(subscription, offer.broker(), offer.storedAt()));
    }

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
        if (sent.isAcknowledged || held != hold) {
            record(held, sent);
        }
        while (!held.sent.isEmpty() && held.sent.element().place != null) {
            record(held, held.sent.remove());
        }
        if (held.sent.isEmpty() && held == hold) {
            end(held);
        }
    }

    /** Stores in one write that the queue has passed the message, and that it is in flight. */
    private void record(Hold held, Sent sent) {
        Place place = sent.place;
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

    /** Runs a task when no place is awaited, also after the end of the session. It gets what the writer has missed. */
    void afterPlaces(Consumer<List<SessionChange>> task) {
        Hold held = hold;
        if (held == null) {
            task.accept(List.of());
        } else {
            held.atEnd.add(() -> task.accept(held.lastChanges));
            hurry();
        }
    }

    /** Something waits for the places. */
    void hurry() {
        Hold held = hold;
        if (held != null && held.check == null) {
            checkLater(held);
            List.copyOf(held.sent).forEach(each -> each.offer.hurry().run());
        }
    }

    /** A slow broker is awaited. After a failure, the session goes on without the places, and a message may come again. */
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
