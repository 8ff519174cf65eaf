// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Carried} copies of a resumed session. They are older than all messages in its other queues, but later in the log. So
 * the ordered subscriptions are paused until the copies are sent [MQTT-4.6.0-5]. Event loop only; ends with the last copy, or with
 * the session.
 */
final class CarriedBacklog implements SubscriptionTerms.Copies {
    private static final Logger LOG = LoggerFactory.getLogger(CarriedBacklog.class);

    /** Shorter than the {@linkplain Expiry#GRACE_MILLIS grace} of a message without a lifetime. */
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);

    /** To the queue of the copies. */
    final QueueSubscription subscription;

    private final DeliveryContext context;
    private final SessionMerges merges;
    private final CarriedRange range;
    private final Runnable onSent;
    private final Map<QueueName, SubscriptionTerms> origins = new HashMap<>();
    private final Set<QueueSubscription> paused = new LinkedHashSet<>();
    private boolean holdsBack = true;
    private boolean isCheckDue;

    /** For how long the copies cannot be read, without the time of a restart. */
    private Duration outage = Duration.ZERO;

    private @Nullable Future<?> timer;

    /**
     * @param next the log position of the first copy that was not sent
     * @param onSent must end the {@link #subscription}
     */
    CarriedBacklog(
            DeliveryContext context,
            SessionMerges merges,
            CarriedRange range,
            long next,
            Absence absence,
            Runnable onSent) {
        this.context = context;
        this.merges = merges;
        this.range = range;
        this.onSent = onSent;
        subscription = new QueueSubscription(
                context,
                merges,
                range.queue(),
                StartPoint.EARLIEST.with(range.broker(), next),
                absence,
                Qos.EXACTLY_ONCE);
        subscription.isOrdered = false;
        subscription.carried = this;
        timer = context.schedule(CHECK_PAUSE, this::checkBroker);
    }

    /** For each other subscription of the session, also a later one. */
    void add(QueueSubscription other) {
        if (other.isResumed()) {
            origins.put(other.queue, other);
        }
        if (holdsBack && other.isOrdered) {
            other.pause();
            paused.add(other);
        }
    }

    void remove(QueueSubscription other) {
        origins.remove(other.queue, other);
        paused.remove(other);
        subscription.onPausesEnded(); // a copy may have waited for this end
    }

    @Override
    public CarriedRange range() {
        return range;
    }

    @Override
    public List<SubscriptionTerms> originsOf(StoredMessage copy) {
        return !range.includes(copy)
                ? List.of()
                : Objects.requireNonNull(copy.carried()).origins().stream()
                        .flatMap(queue -> Stream.ofNullable(origins.get(queue)))
                        .toList();
    }

    boolean holdsBack() {
        return holdsBack;
    }

    boolean isReadable() {
        return !context.loop.queues.hasFailed(range.broker()) && !context.loop.queues.refusesPulls(range.broker());
    }

    @Override
    public void changed() {
        if (!isCheckDue) {
            isCheckDue = true;
            context.execute(this::check);
        }
    }

    private void check() {
        isCheckDue = false;
        if (subscription.isClosed()) {
            return;
        }
        if (subscription.position().next().at(range.broker()) >= range.to()) {
            onSent.run();
            range.removal().forEach(context.writer::add);
            release();
        } else if (isReadable() && subscription.seekNextPosition(range.broker()) >= range.to()) {
            release(); // the broker shows no further copies. The session keeps the range, in case it has failed to
        }
    }

    private void checkBroker() {
        check();
        if (!holdsBack || subscription.isClosed()) {
            return;
        }
        Duration restart = context.loop.queues.restartLeft(range.broker());
        outage = isReadable() || restart.isPositive() ? Duration.ZERO : outage.plus(CHECK_PAUSE);
        long backAtMillis = context.loop.host.millis()
                + restart.plus(BrokerMerge.LONGEST_WAIT).toMillis();
        if (outage.compareTo(BrokerMerge.LONGEST_WAIT) >= 0
                || (!isReadable() && paused.stream().anyMatch(each -> each.hasExpiringBefore(backAtMillis)))) {
            context.meters.orderGivenUp.increment();
            LOG.debug(
                    "queue={} broker={} cannot be read: later messages overtake its copies",
                    range.queue(),
                    range.broker());
            release();
        } else {
            timer = context.schedule(CHECK_PAUSE, this::checkBroker);
        }
    }

    private void release() {
        if (holdsBack) {
            holdsBack = false;
            close();
            paused.forEach(QueueSubscription::resume);
            paused.clear();
            merges.mergeAgain();
        }
    }

    void close() {
        Timers.cancel(timer);
    }
}
