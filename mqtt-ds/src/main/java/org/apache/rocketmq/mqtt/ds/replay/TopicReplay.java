// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.port.Replays.Entry;
import org.apache.rocketmq.mqtt.common.internal.port.Replays.Page;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/** One replay: merges its brokers by the times of their messages, and gives its client a page at a time. */
final class TopicReplay {
    private static final int PAGE_BYTES = 32 << 10;

    /** How often a replay without messages tells how far it is, so that its next connection need not search again. */
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ReplayContext context;
    private final TopicHistory history;
    private final TopicFilter topics;
    private final ClientId reader;
    private final Predicate<TopicName> isWanted;
    private final ReplayPosition from;
    private final Map<Broker, BrokerReplay> brokers = new LinkedHashMap<>();
    private @Nullable CompletableFuture<Page> wanted;
    private StartPoint reported;
    private long reportedAtNanos;
    private long messages;
    private long storedAtMillis;
    private boolean isClosed;

    TopicReplay(
            ReplayContext context,
            TopicHistory history,
            TopicFilter topics,
            ClientId reader,
            Predicate<TopicName> isWanted,
            ReplayPosition from) {
        this.reportedAtNanos = context.cluster.host().nanos();
        this.context = context;
        this.history = history;
        this.topics = topics;
        this.reader = reader;
        this.isWanted = isWanted;
        this.from = from;
        this.reported = from.marks();
    }

    /** Also called regularly. */
    void brokersKnown(Set<Broker> all) {
        if (!isClosed) {
            all.forEach(broker -> brokers.computeIfAbsent(
                    broker, first -> new BrokerReplay(context, history, broker, topics, isWanted, from, this::serve)));
            serve();
        }
    }

    void next(CompletableFuture<Page> page) {
        wanted = page;
        serve();
    }

    private void serve() {
        CompletableFuture<Page> page = wanted;
        List<Entry> entries = page == null || isClosed ? List.of() : take();
        brokers.values().forEach(BrokerReplay::rest);
        if (page == null
                || isClosed
                || (entries.isEmpty() && context.cluster.host().nanos() - reportedAtNanos < PROGRESS_NANOS)) {
            return;
        }
        StartPoint reached = reached();
        if (!entries.isEmpty() || !reached.equals(reported)) {
            wanted = null;
            reported = reached;
            reportedAtNanos = context.cluster.host().nanos();
            page.complete(new Page(entries, reached));
        }
    }

    private List<Entry> take() {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        long most = Math.min(PAGE_BYTES, context.memory.allowance(Use.SESSIONS));
        for (BrokerReplay source = earliest(); source != null && bytes < most; source = earliest()) {
            StoredMessage message = Objects.requireNonNull(source.peek()).stored();
            source.advance();
            entries.add(new Entry(source.broker.name(), message));
            bytes += message.weight();
            storedAtMillis = message.storedAtMillis();
            messages++;
        }
        return entries;
    }

    /** The broker with the oldest message; null if there is none, or one that answers may have an older one. */
    private @Nullable BrokerReplay earliest() {
        BrokerReplay earliest = null;
        long millis = Long.MAX_VALUE;
        long unreadMillis = Long.MAX_VALUE;
        for (BrokerReplay each : brokers.values()) {
            LogEntry first = each.peek();
            if (first == null && each.hasBacklog() && each.problem() == null) {
                unreadMillis = Math.min(unreadMillis, each.nextMillis());
            }
            if (first != null && first.stored().storedAtMillis() < millis) {
                earliest = each;
                millis = first.stored().storedAtMillis();
            }
        }
        return unreadMillis < millis ? null : earliest;
    }

    private StartPoint reached() {
        Map<String, Long> positions = new HashMap<>(from.marks().marks());
        for (BrokerReplay each : brokers.values()) {
            if (each.position() >= 0) {
                positions.put(each.broker.name(), each.position());
            }
        }
        return new StartPoint(positions);
    }

    Replays.Status status() {
        return new Replays.Status(
                reader,
                topics,
                !brokers.isEmpty() && brokers.values().stream().allMatch(BrokerReplay::isLive),
                messages,
                storedAtMillis,
                brokers.values().stream()
                        .map(BrokerReplay::problem)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
    }

    void close() {
        isClosed = true;
        brokers.values().forEach(BrokerReplay::close);
    }
}
