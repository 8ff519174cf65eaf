// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.jspecify.annotations.Nullable;

/**
 * Counts the latest refused connections of this gateway, some 10 MB at most, and reports them as events. Anybody can
 * cause a refusal, so the events are limited. Safe for any thread.
 */
public final class Refusals {

    static final int MAX_KINDS = 10_000;
    static final int MAX_EVENTS_PER_SECOND = 10;
    static final long EVENT_PAUSE_MILLIS = 60_000;

    private static final int MAX_TEXT = 256;

    private final ClientEvents events;
    private final LongSupplier clock;
    private volatile Tenants tenants = Tenants.none();

    // guarded by this object; the kind that was refused last is at the end
    private final Map<Kind, Count> counts = new LinkedHashMap<>(16, 0.75f, true);
    private long second;
    private int eventsInSecond;

    /** @param cause tells failed handshakes apart, which have no client ID and often share an address; otherwise empty */
    private record Kind(String client, String address, RefusalReason reason, String cause) {}

    private static final class Count {
        private final long firstMillis;
        private long lastMillis;
        private String detail = "";
        private long all;
        private long reported;
        private long nextEventMillis;

        Count(long firstMillis) {
            this.firstMillis = firstMillis;
        }
    }

    /**
     * Equal refusals, with less than ten minutes between two.
     *
     * @param client null if the connection ended before its CONNECT was understood
     * @param at of the last one
     */
    public record Refusal(
            @Nullable String client,
            String address,
            String reason,
            @Nullable String detail,
            long count,
            Instant since,
            Instant at,
            String gateway) {}

    /** @param clock milliseconds since 1970 */
    public Refusals(ClientEvents events, LongSupplier clock) {
        this.events = events;
        this.clock = clock;
    }

    /** Hides what is older than its tenant. */
    public void follow(Tenants present) {
        tenants = present;
    }

    public void add(RefusedConnection refused) {
        String detail = cut(PlainText.of(refused.detail(), '?'));
        String cause = refused.reason() == RefusalReason.TLS_FAILED ? detail : "";
        ClientEvent event = count(new Kind(cut(refused.client()), refused.address(), refused.reason(), cause), detail);
        if (event != null && events.areUsed()) {
            events.add(event);
        }
    }

    private static String cut(String text) {
        return text.codePointCount(0, text.length()) <= MAX_TEXT
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT));
    }

    private synchronized @Nullable ClientEvent count(Kind kind, String detail) {
        long now = clock.getAsLong();
        Count count = counts.get(kind);
        if (count == null
                || now - count.lastMillis > ClientHistory.RECENT_MILLIS
                || tenants.predates(kind.client, count.lastMillis)) {
            count = new Count(now);
            counts.put(kind, count);
        }
        if (counts.size() > MAX_KINDS) {
            counts.remove(counts.keySet().iterator().next());
        }
        count.lastMillis = now;
        count.detail = detail;
        count.all++;
        return now >= count.nextEventMillis ? event(kind, count, now) : null;
    }

    private @Nullable ClientEvent event(Kind kind, Count count, long now) {
        if (now / 1_000 != second) {
            second = now / 1_000;
            eventsInSecond = 0;
        }
        if (eventsInSecond == MAX_EVENTS_PER_SECOND) {
            return null; // the next event of this kind counts it
        }
        ClientEvent.Refused change =
                new ClientEvent.Refused(kind.address, kind.reason.tag(), count.detail, count.all - count.reported);
        count.reported = count.all;
        count.nextEventMillis = now + EVENT_PAUSE_MILLIS;
        ClientId client = ClientId.fault(kind.client) == null ? new ClientId(kind.client) : ClientEvent.Refused.UNKNOWN;
        long sequence = now * MAX_EVENTS_PER_SECOND + eventsInSecond++; // also grows across a restart
        return new ClientEvent(client, 0, sequence, now, change);
    }

    /** All that are remembered, in any order. */
    public synchronized List<Refusal> all(String gateway) {
        List<Refusal> all = new ArrayList<>(counts.size());
        counts.forEach((kind, count) -> all.add(new Refusal(
                kind.client.isEmpty() ? null : kind.client,
                kind.address,
                kind.reason.tag(),
                count.detail.isEmpty() ? null : count.detail,
                count.all,
                Instant.ofEpochMilli(count.firstMillis),
                Instant.ofEpochMilli(count.lastMillis),
                gateway)));
        all.removeIf(each -> each.client != null && tenants.predates(each.client, each.at.toEpochMilli()));
        return all;
    }
}
