// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.ds.format.EarlierMessage;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of each publisher that another gateway has not confirmed, because the link to it is broken. The
 * publisher's next messages name them, so that a subscriber there does not get those first. Empty while all links work.
 * Keeps the {@value #MOST_PUBLISHERS} latest publishers. Thread-safe.
 */
final class UnconfirmedMessages {

    /** By then the other gateway has read the notice from RocketMQ, or has lost its lease. */
    static final Duration KEPT = Duration.ofSeconds(15);

    /** Stands for all backend services. A client with this ID only names more messages than it needs to. */
    static final ClientId SERVICES = new ClientId("$services");

    static final int MOST_QUEUES = 64;
    private static final int MOST_PUBLISHERS = 10_000;

    /** The latest message comes first. */
    private final Cache<ClientId, List<EarlierMessage>> publishers;

    UnconfirmedMessages(Ticker ticker) {
        this.publishers = CacheBuilder.newBuilder()
                .maximumSize(MOST_PUBLISHERS)
                .expireAfterWrite(KEPT)
                .ticker(ticker)
                .build();
    }

    /** @param messages the latest of some queues; they replace earlier ones of the same queue and broker */
    synchronized void add(ClientId publisher, List<EarlierMessage> messages) {
        Set<List<Object>> seen = new HashSet<>();
        List<EarlierMessage> all = Stream.concat(messages.stream(), of(publisher).stream())
                .filter(each -> seen.add(List.of(each.queue(), each.broker())))
                .limit(MOST_QUEUES)
                .toList();
        publishers.put(publisher, all);
    }

    /** Adds the unconfirmed messages of a publisher to the properties of its next one. */
    void addTo(Outgoing next, @Nullable ClientId publisher) {
        List<EarlierMessage> earlier = publisher == null ? List.of() : of(publisher);
        if (!earlier.isEmpty()) {
            EarlierMessage.write(earlier, next.properties);
        }
    }

    boolean hasAnyOf(ClientId publisher) {
        return !of(publisher).isEmpty();
    }

    private List<EarlierMessage> of(ClientId publisher) {
        // Even a read that finds nothing would write a counter that all loops share.
        List<EarlierMessage> messages = publishers.size() == 0 ? null : publishers.getIfPresent(publisher);
        return messages == null ? List.of() : messages;
    }
}
