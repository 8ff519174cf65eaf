// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages that the subscriptions of a session have at one broker in the order of its log, which is that of
 * each publisher [MQTT-4.6.0-5]. A message waits while another queue may have an earlier one that is not read yet. Event
 * loop only; ends with the session.
 */
final class QueueMerge extends MessageSource {

    /** How long a queue that cannot be read delays the others. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(QueueMerge.class);
    private static final int MAX_FETCHES = 8;

    private final SessionDelivery session;
    final String broker;
    private final List<QueueSubscription> subscriptions;

    /** The queue that had the earliest message last time. It usually has the next one, too. */
    private @Nullable QueueDelivery earliest;

    /** The in-flight window is full, but messages of QoS 0 do not need it. */
    private boolean isWindowFull;

    /** Whether one queue has waited for another one since the last message. */
    private boolean isWaiting;

    private boolean hasAdvanced;
    private @Nullable Future<?> timer;

    /** @param subscriptions shows later changes */
    QueueMerge(SessionDelivery session, String broker, List<QueueSubscription> subscriptions) {
        this.session = session;
        this.broker = broker;
        this.subscriptions = subscriptions;
    }

    @Override
    int deliver(int max) {
        int delivered = 0;
        isWindowFull = false;
        stopReason = StopReason.YIELDED;
        while (stopReason == StopReason.YIELDED && delivered < max && session.output.isWritable()) {
            StoredMessage next = next();
            QueueDelivery source = earliest;
            QueueDelivery.Result result = next == null || source == null ? null : source.deliver(next);
            if (result == QueueDelivery.Result.SENT || result == QueueDelivery.Result.SKIPPED) {
                delivered += result == QueueDelivery.Result.SENT ? 1 : 0;
                hasAdvanced = true;
            } else if (result == QueueDelivery.Result.DELAYED) {
                stopReason = StopReason.IDLE;
            } else if (!isWindowFull && session.windowRoom() == 0) {
                isWindowFull = true; // looks again, for messages of QoS 0
            } else if (!fetch()) {
                stopReason = isAnyBlocked() ? StopReason.WINDOW_FULL : StopReason.IDLE;
            }
        }
        if (earliest != null || !session.output.isWritable()) {
            forEach(QueueDelivery::rest);
        }
        return delivered;
    }

    /** The next message of the {@link #earliest} queue; null if there is none, or it must wait. */
    private @Nullable StoredMessage next() {
        while (true) {
            QueueDelivery first = earliest;
            long own = first == null ? Cursor.NONE : positionOf(first);
            StoredMessage next = first == null || own == Cursor.NONE ? null : first.peek();
            // The other queues are looked at last, so that they know all that was announced before this message.
            long limit = Cursor.NONE;
            QueueSubscription second = null;
            for (int i = 0; i < subscriptions.size(); i++) {
                QueueSubscription other = subscriptions.get(i);
                long position = first != null && other == first.subscription ? Cursor.NONE : positionOf(other);
                if (position < limit) {
                    limit = position;
                    second = other;
                }
            }
            boolean isPaused = first != null && first.subscription.isPaused();
            if (next != null && next.commitLogOffset() <= limit && !isPaused) {
                isWaiting = false;
                return next;
            }
            if (second == null || own <= limit) {
                earliest = own == Cursor.NONE ? null : first;
                setWaiting(second != null && !isPaused);
                return null;
            }
            earliest = second.at(broker);
        }
    }

    private long positionOf(QueueSubscription subscription) {
        QueueDelivery delivery = subscription.find(broker);
        return delivery == null ? subscription.expectedFrom(broker) : positionOf(delivery);
    }

    /** Messages of QoS 0 overtake those that wait for the window, but not others of QoS 0. */
    private long positionOf(QueueDelivery delivery) {
        return isWindowFull && delivery.needsWindow() ? delivery.nextPositionAtMostOnce() : delivery.nextPosition();
    }

    private boolean isAnyBlocked() {
        if (isWindowFull) {
            for (QueueSubscription subscription : subscriptions) {
                QueueDelivery delivery = subscription.find(broker);
                if (delivery != null && delivery.needsWindow()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Fetches for the queues that are behind their windows. Returns whether the store has answered at once. */
    private boolean fetch() {
        boolean isAnswered = earliest != null && earliest.fetch(true) && !earliest.isReading();
        int reading = 0;
        for (int i = 0; i < subscriptions.size() && reading < MAX_FETCHES; i++) {
            QueueDelivery delivery = subscriptions.get(i).find(broker);
            if (delivery != null && !isAnswered) {
                isAnswered = delivery.fetch(delivery.nextPosition() == Cursor.NONE) && !delivery.isReading();
                reading += delivery.isReading() ? 1 : 0;
            }
        }
        return isAnswered;
    }

    private void setWaiting(boolean now) {
        isWaiting = now;
        if (now && timer == null) {
            hasAdvanced = false;
            timer = session.loop.schedule(LONGEST_WAIT, this::checkProgress);
        }
    }

    private void checkProgress() {
        timer = null;
        if (isWaiting && !hasAdvanced && stopReason == StopReason.IDLE) {
            for (QueueSubscription subscription : subscriptions) {
                if (positionOf(subscription) != Cursor.NONE
                        && subscription.at(broker).giveUpWaiting()) {
                    session.loop.meters.orderGivenUp.increment();
                    LOG.debug(
                            "queue={} broker={} cannot be read, other queues do not wait", subscription.queue, broker);
                }
            }
        }
        if (isWaiting) {
            session.ready(this);
        }
    }

    private void forEach(Consumer<QueueDelivery> action) {
        for (int i = 0; i < subscriptions.size(); i++) {
            QueueDelivery delivery = subscriptions.get(i).find(broker);
            if (delivery != null) {
                action.accept(delivery);
            }
        }
    }

    /** The subscription has ended. */
    void remove(QueueDelivery delivery) {
        earliest = earliest == delivery ? null : earliest;
    }

    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
