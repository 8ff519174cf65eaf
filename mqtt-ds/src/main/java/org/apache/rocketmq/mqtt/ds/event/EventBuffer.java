// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Collects events for a sink, and passes them on in batches. Each tenant has its own batches, so its unwritable topic delays no
 * other tenant. Drops and counts events while too many wait, so that a sink without a connection neither delays clients nor fills
 * the memory. Safe for any thread.
 */
final class EventBuffer implements ClientEvents {

    /** Of one tenant. A gateway with 100,000 clients can lose all of them at once. They take some 30 MB then. */
    static final int MAX_WAITING = 200_000;

    /** For all tenants. Each takes at most as much as remains free, so a stalled one leaves room for the others. */
    private static final int ROOM = 2 * MAX_WAITING;

    static final int MAX_BATCH = 2_000;

    /** How long to wait for more events after the first one. */
    static final long LINGER_MILLIS = 50;

    private final EventSink sink;
    private final Scheduler scheduler;
    private final Meters.Counter dropped;
    private final CompletableFuture<Void> emptyAfterClose = new CompletableFuture<>();

    // guarded by this
    /** The events of a tenant stay here until they are published. Each entry has one timer or one batch under way. */
    private final Map<Tenant, Queue<ClientEvent>> waiting = new HashMap<>();

    private int total;
    private boolean isClosed;

    EventBuffer(EventSink sink, Scheduler scheduler, Meters meters) {
        this.sink = sink;
        this.scheduler = scheduler;
        this.dropped = meters.discard("client_event");
    }

    @Override
    public boolean areUsed() {
        return sink.isUsed();
    }

    @Override
    public void add(ClientEvent event) {
        Tenant tenant = Tenant.of(event.client());
        Queue<ClientEvent> own;
        synchronized (this) {
            own = waiting.get(tenant);
            if (!FairShares.hasRoom(own == null ? 0 : own.size(), total, ROOM)) {
                dropped.increment();
                return;
            }
            waiting.computeIfAbsent(tenant, first -> new ArrayDeque<>()).add(event);
            total++;
        }
        if (own == null) {
            scheduler.after(LINGER_MILLIS, () -> publish(tenant));
        }
    }

    private void publish(Tenant tenant) {
        List<ClientEvent> batch;
        synchronized (this) {
            batch = Objects.requireNonNull(waiting.get(tenant)).stream()
                    .limit(MAX_BATCH)
                    .toList();
        }
        CompletionStage<Void> _ = sink.publish(batch).whenComplete((done, fault) -> published(tenant, batch.size()));
    }

    private void published(Tenant tenant, int count) {
        int left;
        boolean lingers;
        synchronized (this) {
            Queue<ClientEvent> own = Objects.requireNonNull(waiting.get(tenant));
            for (int i = 0; i < count; i++) {
                own.remove();
            }
            total -= count;
            left = own.size();
            lingers = left < MAX_BATCH && !isClosed;
            if (left == 0) {
                waiting.remove(tenant);
            }
        }
        if (left > 0) {
            scheduler.after(lingers ? LINGER_MILLIS : 0, () -> publish(tenant));
        }
        endIfEmpty();
    }

    private void endIfEmpty() {
        boolean isOver;
        synchronized (this) {
            isOver = isClosed && total == 0;
        }
        if (isOver) {
            emptyAfterClose.complete(null);
        }
    }

    /** To be called when no further events come. @return completes when all events are published */
    CompletionStage<Void> close() {
        synchronized (this) {
            isClosed = true;
        }
        endIfEmpty();
        return emptyAfterClose;
    }
}
