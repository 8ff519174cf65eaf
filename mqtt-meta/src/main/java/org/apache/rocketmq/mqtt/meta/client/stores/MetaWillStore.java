// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the wills that this node must publish. Queries them when the {@code RoutePoller} learns that there are any,
 * and reports each again every 30 seconds until it is published. Reads no further page while many are being published,
 * so that the wills of a dead node do not delay the clients of this one. Safe for any thread; listeners are called one
 * at a time.
 */
public final class MetaWillStore implements WillStore {
    private static final Logger LOG = LoggerFactory.getLogger(MetaWillStore.class);

    private static final long REPEAT_NANOS = 30_000_000_000L;

    /** More would wait in the queues of the broker and the metadata, before the requests of connected clients. */
    public static final Window NARROW = new Window(100, 8 << 10);

    /** For wills that need no search. The store of messages takes hundreds of them in a few requests. */
    private static final Window WIDE = new Window(300, 64 << 10);

    /** A will that takes longer may have a topic that cannot be stored, and must not hold the others back. */
    private static final long SLOW_NANOS = 2_000_000_000L;

    /** While so many wills are being stored, those that are done within {@link #GATHER_MILLIS} share log entries. */
    private static final int MANY = 10;

    private static final long GATHER_MILLIS = 250;

    private final MetaOperations meta;
    private final String node;
    private final LongSupplier incarnation;
    private final Scheduler scheduler;
    private final AwaitedWills awaited;
    private final List<Consumer<DueWill>> listeners = new CopyOnWriteArrayList<>();

    // guarded by this
    private final Map<Claim, Long> reportedAt = new HashMap<>();
    /** The wills that were just reported and are not stored yet, with the time of the report. */
    private final Map<Claim, Long> publishing = new HashMap<>();

    private final Set<Claim> untried = new HashSet<>();
    /** The wills of the present round through all pages. */
    private final Set<Claim> found = new HashSet<>();
    /** The epoch after which the round goes on; 0 between two rounds. */
    private long afterEpoch;

    private boolean querying;
    /** Whether wills may have become due since the present round began. */
    private boolean isOutdated;

    private Window window = NARROW;

    /** Completes when the wills that were just stored are to be marked as published; null if none waits. */
    private @Nullable CompletableFuture<Void> gathering;

    /** The next page is read while fewer wills are being stored. */
    public record Window(int wills, int pageBytes) {}

    public MetaWillStore(MetaOperations meta, String node, LongSupplier incarnation, Scheduler scheduler) {
        this.meta = meta;
        this.node = node;
        this.incarnation = incarnation;
        this.scheduler = scheduler;
        this.awaited = new AwaitedWills(meta, scheduler);
    }

    @Override
    public void listen(Consumer<DueWill> listener) {
        listeners.add(listener);
        reportAllAgain();
        onDue();
    }

    /** Wills may be due to this node. A round that has begun can miss them, so another follows it. */
    public void onDue() {
        synchronized (this) {
            isOutdated = true;
        }
        query();
    }

    /** Queries the next wills that are due to this node, if there is room for them. */
    private void query() {
        long after;
        int pageBytes;
        synchronized (this) {
            if (querying || listeners.isEmpty()) {
                return;
            }
            long now = meta.host().nanos();
            publishing.values().removeIf(at -> now - at > SLOW_NANOS);
            if (publishing.size() >= window.wills()) {
                return;
            }
            querying = true;
            after = afterEpoch;
            pageBytes = window.pageBytes();
            if (after == 0) {
                found.clear();
                isOutdated = false;
            }
        }
        CompletionStage<Answer> _ = meta.ask(new Query.DueWills(node, incarnation.getAsLong(), after, pageBytes, true))
                .whenComplete(this::found);
    }

    private void found(@Nullable Answer answer, @Nullable Throwable fault) {
        if (!(answer instanceof Answer.WillPage page)) {
            LOG.debug("no answer about wills, they will be queried again", fault);
            synchronized (this) {
                querying = false;
            }
            return;
        }
        Set<Long> untriedEpochs = Set.copyOf(page.untried());
        boolean hasNew = false;
        for (DueWill will : page.wills()) {
            hasNew |= report(will, untriedEpochs.contains(will.claim().epoch()));
        }
        boolean isLast = page.isLast() || page.wills().isEmpty();
        boolean goesOn;
        synchronized (this) {
            querying = false;
            goesOn = !isLast || hasNew || isOutdated; // wills with lower epochs may have become due meanwhile
            window = !page.wills().isEmpty()
                            && untriedEpochs.size() == page.wills().size()
                    ? WIDE
                    : NARROW;
            afterEpoch = isLast
                    ? 0
                    : page.wills().get(page.wills().size() - 1).claim().epoch();
            if (isLast) { // the others were published, or are due to another node now
                reportedAt.keySet().retainAll(found);
                untried.retainAll(found);
            }
        }
        if (goesOn) {
            query();
        }
    }

    /** The wills of a run that has ended may be due to the next one, which must hear of them at once. */
    public synchronized void reportAllAgain() {
        long longAgo = meta.host().nanos() - REPEAT_NANOS;
        reportedAt.replaceAll((claim, at) -> longAgo);
    }

    /** Reports a will that a claim has returned. */
    public void report(DueWill will) {
        var _ = report(will, false);
    }

    /** @return false if the will was reported recently */
    private boolean report(DueWill will, boolean isUntried) {
        long now = meta.host().nanos();
        synchronized (this) {
            found.add(will.claim());
            Long last = reportedAt.get(will.claim());
            if (last != null && now - last < REPEAT_NANOS) {
                return false;
            }
            if (last == null && isUntried) {
                untried.add(will.claim());
            }
            reportedAt.put(will.claim(), now);
            publishing.put(will.claim(), now);
        }
        for (Consumer<DueWill> listener : listeners) {
            try {
                listener.accept(will);
            } catch (RuntimeException e) { // the will is reported again later, and other listeners must continue
                LOG.error("will listener failed client={}", will.claim().client(), e);
            }
        }
        return true;
    }

    @Override
    public synchronized boolean takeFirstAttempt(DueWill will) {
        return untried.remove(will.claim());
    }

    @Override
    public CompletionStage<Void> published(DueWill will) {
        boolean makesRoom;
        CompletionStage<Void> gathered;
        synchronized (this) {
            boolean wasReported = publishing.remove(will.claim()) != null;
            makesRoom = wasReported && publishing.size() == window.wills() - 1;
            gathered = wasReported && (gathering != null || publishing.size() >= MANY)
                    ? gather()
                    : CompletableFuture.completedStage(null);
        }
        if (makesRoom) {
            query();
        }
        return gathered.thenCompose(done -> meta.done(new Command.WillPublished(will.claim())))
                .thenApply(outcome -> null);
    }

    @Override
    public CompletionStage<Void> discard(Claim claim) {
        return meta.done(new Command.DiscardWill(claim), Category.RETRY).thenApply(outcome -> null);
    }

    @Override
    public CompletionStage<Boolean> isDueHere(Claim claim) {
        return meta.ask(new Query.FindDueWill(node, incarnation.getAsLong(), claim.epoch()))
                .thenApply(answer -> isStillDue(claim, (Answer.WillPage) answer));
    }

    @Override
    public CompletionStage<Void> offerToClientsNode(Claim ended) {
        return meta.done(new Command.PassWill(node, ended), Category.RETRY).thenApply(outcome -> null);
    }

    /** A will that this node has given away may return. */
    private synchronized boolean isStillDue(Claim claim, Answer.WillPage found) {
        if (found.wills().isEmpty()) {
            reportedAt.computeIfPresent(claim, (same, at) -> meta.host().nanos() - REPEAT_NANOS);
        }
        return !found.wills().isEmpty();
    }

    @Override
    public CompletionStage<Void> whenNotDue(Claim ended) {
        return awaited.add(ended.epoch());
    }

    private synchronized CompletionStage<Void> gather() {
        CompletableFuture<Void> present = gathering;
        if (present != null) {
            return present;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        gathering = next;
        scheduler.after(GATHER_MILLIS, () -> {
            synchronized (this) {
                gathering = null;
            }
            next.complete(null);
        });
        return next;
    }
}
