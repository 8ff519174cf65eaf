// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/** The stored session of an absent client at one moment, and which messages it will get. Immutable. */
final class AbsentClient {
    final ClientDirectory.Found found;
    final ClientId id;
    final SessionState state;
    final BacklogLimits limits;
    final long nowMillis;
    final @Nullable CarriedRange range;

    /** The light queues in which messages can wait for it, without that of its copies. */
    final Map<QueueName, Source> sources = new LinkedHashMap<>();

    /** @param filter null for the direct queue and the retry queue */
    record Source(QueueName queue, @Nullable TopicFilter filter, SubscriptionOptions options) {}

    AbsentClient(ClientDirectory.Found found, BacklogLimits limits, long nowMillis) {
        this.found = found;
        this.id = found.entry().client();
        this.state = found.state();
        this.limits = limits;
        this.nowMillis = nowMillis;
        this.range = CarriedRange.in(state, id);
        add(new Source(LmqNames.ofDirectQueue(id), null, SubscriptionOptions.NONE));
        add(new Source(LmqNames.ofRetryQueue(id), null, SubscriptionOptions.NONE));
        new TreeMap<>(state.subscriptions()).forEach((filter, qos) -> {
            if (qos != Qos.AT_MOST_ONCE && !filter.isShared() && !ReplayFilter.isOne(filter.value())) {
                add(new Source(LmqNames.of(filter), filter, state.optionsOf(filter)));
            }
        });
    }

    private void add(Source source) {
        if (state.positions().containsKey(source.queue)) {
            sources.put(source.queue, source);
        }
    }

    static boolean isAbsent(ClientDirectory.Entry entry) {
        return entry.isStored() && entry.node() == null;
    }

    long positionIn(QueueName queue, Broker broker) {
        return state.positions().getOrDefault(queue, StartPoint.EARLIEST).at(broker.name());
    }

    List<Long> sentAheadIn(QueueName queue, Broker broker) {
        return state.sentAhead(queue).getOrDefault(broker.name(), List.of());
    }

    /** The messages in flight that the next connection reads from a light queue, in the order of their sending. */
    List<Delivery> repeated() {
        return state.inflight().stream()
                .filter(each -> !each.released()
                        && each.source() instanceof Delivery.Queued
                        && !ReplayFilter.isSourceOf(each.source()))
                .toList();
    }

    /** Which entries of one of its light queues are meant for the session, and were not sent. */
    Predicate<StoredMessage> unsentIn(Source source, Broker broker) {
        long next = positionIn(source.queue, broker);
        Set<Long> sent = new HashSet<>(sentAheadIn(source.queue, broker));
        return stored -> stored.commitLogOffset() >= next
                && !sent.contains(stored.commitLogOffset())
                && !source.options.excludes(stored.message(), id)
                && stored.message().formerPlaces().stream().noneMatch(place -> hasPassed(source.queue, place));
    }

    /** Whether the session has had a restored message before its broker lost it [MQTT-4.3.3-2]. */
    private boolean hasPassed(QueueName queue, FormerPlace place) {
        SessionField lost = SessionField.lostOf(queue);
        String broker = place.broker();
        return place.isPassedAt(state.positions()
                        .getOrDefault(queue, StartPoint.EARLIEST)
                        .at(broker))
                || place.isPassedAt(lost.valuesIn(state).getOrDefault(broker, 0L))
                || state.sentAhead(queue).getOrDefault(broker, List.of()).contains(place.position())
                || lost.aboveIn(state, broker).contains(place.position());
    }

    /** Why the client would not get a message; null if it would. */
    @Nullable
    Discard discardOf(StoredMessage stored) {
        Message message = stored.message();
        long expiresAt = message.properties().expiresAtMillis();
        long tooOldAt = limits.expiryOf(message.topic(), stored.storedAtMillis(), 0);
        if (tooOldAt != 0 && tooOldAt <= nowMillis) {
            return Discard.BACKLOG_MAX_AGE;
        }
        if (expiresAt != 0 && expiresAt <= nowMillis) {
            return Discard.MESSAGE_EXPIRED;
        }
        return message.qos() == Qos.AT_MOST_ONCE ? Discard.QOS0_WHILE_AWAY : null;
    }

    /** Whether a broker will soon delete an entry, and the session lasts longer. If not, that holds for all later entries. */
    boolean outlasts(Broker broker, StoredMessage entry) {
        Retention retention = Retention.of(broker);
        long writtenAt = Waiting.writtenAtMillis(entry);
        return retention.isOld(writtenAt, nowMillis)
                && retention.deletesBefore(writtenAt, found.entry().expiresAtMillis());
    }

    /** Whether the client may soon lose a message: it is old, and does not expire before its deletion. */
    boolean mayLose(Waiting waiting) {
        StoredMessage stored = waiting.stored();
        Message message = stored.message();
        long expiresAt = limits.expiryOf(
                message.topic(), stored.storedAtMillis(), message.properties().expiresAtMillis());
        return outlasts(waiting.broker(), stored)
                && Retention.of(waiting.broker()).deletesBefore(Waiting.writtenAtMillis(stored), expiresAt);
    }
}
