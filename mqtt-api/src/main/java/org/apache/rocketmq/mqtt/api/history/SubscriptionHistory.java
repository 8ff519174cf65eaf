// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/** Keeps in memory when clients of this gateway subscribed and unsubscribed lately, some 15 MB at most. Any thread. */
public final class SubscriptionHistory {

    private static final int MAX_CHANGES = 50_000;

    private final Latest<Change> changes = new Latest<>(MAX_CHANGES);
    private final LongSupplier clock;
    private final long createdAtMillis;

    /** @param clock milliseconds since 1970 */
    SubscriptionHistory(LongSupplier clock) {
        this.clock = clock;
        this.createdAtMillis = clock.getAsLong();
    }

    /**
     * The start, the end or new options of a subscription, or the start of a session.
     *
     * @param filter null for a session, in which the client gets the messages that are sent to it
     * @param from the first messages that the client gets; null unless it is a start
     * @param isOfOptions whether the subscription only got another QoS or No Local option
     */
    public record Change(
            ClientId client,
            @Nullable TopicFilter filter,
            @Nullable StartPoint from,
            boolean isOfOptions,
            long atMillis) {}

    void started(ClientId client, @Nullable TopicFilter filter, StartPoint from) {
        changes.add(new Change(client, filter, from, false, clock.getAsLong()));
    }

    void ended(ClientId client, TopicFilter filter) {
        changes.add(new Change(client, filter, null, false, clock.getAsLong()));
    }

    void changed(ClientId client, TopicFilter filter) {
        changes.add(new Change(client, filter, null, true, clock.getAsLong()));
    }

    /** The changes of a client, the earliest first. */
    public List<Change> of(ClientId client) {
        return changes.stream().filter(each -> each.client().equals(client)).toList();
    }

    /** The changes of all clients for the shared subscriptions that a test accepts, the earliest first. */
    public Stream<Change> ofShared(Predicate<TopicFilter> isWanted) {
        return changes.stream()
                .filter(each -> each.filter() != null && each.filter().isShared() && isWanted.test(each.filter()));
    }

    /** Since when no change is missing. */
    public long sinceMillis() {
        return changes.since(createdAtMillis, Change::atMillis);
    }
}
