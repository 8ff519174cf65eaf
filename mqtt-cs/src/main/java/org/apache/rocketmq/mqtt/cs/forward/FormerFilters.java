// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.group.ClientlessSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The filters that a changed forward still reads, because their queues have messages from before its present filters
 * began. They stay subscriptions of the stored session, so each later holder finds them there. This class tells when they
 * can end. Event loop only; to be created when the present filters are subscribed.
 */
final class FormerFilters {
    private static final Logger LOG = LoggerFactory.getLogger(FormerFilters.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A gateway has chosen the queues of a message before the present filters began, but its send is slow. The message
     * then enters only a former queue, and later than the first messages of the present queues.
     * See {@code ChangedForwardTest#keepsAMessageThatIsOnItsWayToTheBrokerDuringTheChange}.
     */
    private static final long LATE_SENDS_NANOS = TimeUnit.MINUTES.toNanos(1);

    final Map<TopicFilter, QueueSubscription> subscriptions;

    private final ClientlessSession session;

    /**
     * From here on, the queues of the present filters have all messages. Null until the former queues expect all their
     * messages before it.
     */
    private @Nullable StartPoint end;

    /** Whether all brokers have answered the last request. The wait for late sends begins with such an answer. */
    private boolean haveBrokersAnswered;

    private boolean isAsking;
    private long nextAttemptNanos;

    FormerFilters(ClientlessSession session, Map<TopicFilter, QueueSubscription> subscriptions) {
        this.session = session;
        this.subscriptions = subscriptions;
        this.nextAttemptNanos = session.loop.host().nanos();
    }

    /** Whether the receiver has had all messages that only these filters have. To be asked now and then. */
    boolean areDone(ForwardProgress progress) {
        StartPoint until = end;
        if (until == null) {
            findEnd();
            return false;
        }
        return !progress.hasOpenBefore(until)
                && subscriptions.values().stream().allMatch(each -> each.hasPassed(until));
    }

    private void findEnd() {
        long now = session.loop.host().nanos();
        if (isAsking || now - nextAttemptNanos < 0) {
            return;
        }
        isAsking = true;
        nextAttemptNanos = now + RETRY_NANOS;
        PortCall.call(session, () -> session.queues.currentPoint(now), this::findMessagesBefore, this::failed);
    }

    /**
     * A queue shows no messages at a broker that is away, although that broker may return with some. So each broker must
     * have answered. See {@code ChangedForwardTest#keepsTheMessagesOfABrokerThatIsAwayDuringTheChange}.
     */
    private void findMessagesBefore(StartPoint point) {
        Set<String> brokers = point.marks().keySet();
        boolean isComplete = !point.marks().containsValue(StartPoint.UNKNOWN)
                && subscriptions.values().stream()
                        .allMatch(
                                each -> brokers.containsAll(each.start().marks().keySet()));
        boolean hasWaited = haveBrokersAnswered;
        haveBrokersAnswered = isComplete;
        if (isComplete && !hasWaited) {
            nextAttemptNanos = session.loop.host().nanos() + LATE_SENDS_NANOS;
        }
        if (!isComplete || !hasWaited || !session.isOpen()) {
            isAsking = false;
            return;
        }
        PortCall.call(session, () -> findUnannounced(brokers), found -> end = point, this::failed);
    }

    private CompletionStage<Void> findUnannounced(Set<String> brokers) {
        return Stages.all(subscriptions.values().stream()
                .flatMap(each -> brokers.stream().map(each::findUnannounced))
                .toList());
    }

    private void failed(Throwable fault) {
        isAsking = false;
        LOG.debug("former filters={} are read on: {}", subscriptions.keySet(), GatewayException.plainText(fault));
    }
}
