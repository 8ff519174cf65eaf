// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.ds.format.EarlierMessage;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of each publisher that another gateway has not confirmed, because the link to it is broken. The
 * publisher's next messages name them, so that a subscriber there does not get those first. Empty while all links work.
 * Keeps the {@value #MOST_PUBLISHERS} latest publishers. Guarded by this.
 */
final class UnconfirmedMessages {

    /** By then the other gateway has read the notice from RocketMQ, or has lost its lease. */
    static final Duration KEPT = Duration.ofSeconds(15);

    static final int MOST_QUEUES = 64;
    private static final int MOST_PUBLISHERS = 10_000;

    private final LongSupplier nanoClock;

    /** The publisher with the oldest entry comes first. */
    private final Map<ClientId, Entry> publishers = new LinkedHashMap<>();

    private volatile boolean isEmpty = true;

    /** @param messages the latest first */
    private record Entry(List<EarlierMessage> messages, long addedNanos) {}

    UnconfirmedMessages(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @param messages the latest of some queues; they replace earlier ones of the same queue and broker */
    synchronized void add(ClientId publisher, List<EarlierMessage> messages) {
        Set<List<Object>> seen = new HashSet<>();
        List<EarlierMessage> all = Stream.concat(messages.stream(), of(publisher).stream())
                .filter(each -> seen.add(List.of(each.queue(), each.broker())))
                .limit(MOST_QUEUES)
                .toList();
        publishers.remove(publisher);
        publishers.put(publisher, new Entry(all, nanoClock.getAsLong()));
        removeOld();
    }

    /** Adds the unconfirmed messages of a publisher to the properties of its next one. */
    void addTo(Outgoing next, @Nullable ClientId publisher) {
        List<EarlierMessage> earlier = isEmpty || publisher == null ? List.of() : of(publisher);
        if (!earlier.isEmpty()) {
            EarlierMessage.write(earlier, next.properties);
        }
    }

    boolean hasAnyOf(ClientId publisher) {
        return !isEmpty && !of(publisher).isEmpty();
    }

    private synchronized List<EarlierMessage> of(ClientId publisher) {
        removeOld();
        Entry entry = publishers.get(publisher);
        return entry == null ? List.of() : entry.messages;
    }

    private void removeOld() {
        long now = nanoClock.getAsLong();
        Iterator<Entry> oldest = publishers.values().iterator();
        while (oldest.hasNext()
                && (now - oldest.next().addedNanos > KEPT.toNanos() || publishers.size() > MOST_PUBLISHERS)) {
            oldest.remove();
        }
        isEmpty = publishers.isEmpty();
    }
}
