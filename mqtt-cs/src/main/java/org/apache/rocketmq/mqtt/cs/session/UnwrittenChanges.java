// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/**
 * The last changes of the stored sessions of this node, for the claim that follows. That claim can reach the metadata
 * before the end of the old one, which then has no effect and does not say so. Therefore the changes stay for a while
 * after the end. Beyond a limit the oldest go first, which a client that has returned at once no longer needs. Safe for
 * any thread.
 */
final class UnwrittenChanges {

    private static final long MAX_KEPT_BYTES = 32 << 20;
    private static final int BYTES_PER_CLAIM = 400;
    private static final int BYTES_PER_CHANGE = 80;
    private static final int BYTES_PER_LOG_POSITION = 24;

    private final Duration keptFor;
    private final ConcurrentNavigableMap<Claim, CompletableFuture<List<SessionChange>>> byClaim =
            new ConcurrentSkipListMap<>(
                    Comparator.comparing((Claim claim) -> claim.client().value())
                            .thenComparingLong(Claim::epoch));

    /** Completes when the claims that this node has requested for a client so far are answered. */
    private final Map<ClientId, CompletableFuture<Void>> requested = new ConcurrentHashMap<>();

    /** Claims that have ended, the oldest first. */
    private final ConcurrentNavigableMap<Long, Kept> kept = new ConcurrentSkipListMap<>();

    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicLong keptBytes = new AtomicLong();

    private record Kept(Claim claim, long bytes) {}

    /** @param keptFor the longest time from a claim to its question */
    UnwrittenChanges(Duration keptFor) {
        this.keptFor = keptFor;
    }

    /** A claim is requested. The caller completes the result after {@link #claimed}, or after a failure. */
    CompletableFuture<Void> claimRequested(ClientId client, boolean cleanStart) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        if (cleanStart) {
            return answered; // it has no changes to pass on, so no question waits for it
        }
        CompletableFuture<Void> all = requested.merge(client, answered, CompletableFuture::allOf);
        CompletionStage<Void> unused = all.whenComplete((done, fault) -> requested.remove(client, all));
        return answered;
    }

    /** This node has the claim of a stored session. {@link #closed} and {@link #ended} must follow. */
    void claimed(Claim claim) {
        byClaim.put(claim, new CompletableFuture<>());
    }

    /** The session of a claim has stopped changing. Ignores claims without a stored session, like {@link #ended}. */
    void closed(Claim claim, List<SessionChange> unwritten) {
        CompletableFuture<List<SessionChange>> last = byClaim.get(claim);
        if (last != null) {
            last.complete(unwritten);
        }
    }

    /** The claim has ended in the metadata, with its changes or through a later claim. */
    void ended(Claim claim, EventExecutor loop) {
        CompletableFuture<List<SessionChange>> last = byClaim.get(claim);
        List<SessionChange> changes = last == null ? List.of() : last.getNow(List.of());
        if (changes.isEmpty() || loop.isShuttingDown()) {
            byClaim.remove(claim);
            return;
        }
        long bytes = BYTES_PER_CLAIM
                + changes.stream().mapToLong(UnwrittenChanges::bytesOf).sum();
        long number = lastNumber.incrementAndGet();
        kept.put(number, new Kept(claim, bytes));
        keptBytes.addAndGet(bytes);
        Map.Entry<Long, Kept> oldest;
        while (keptBytes.get() > MAX_KEPT_BYTES && (oldest = kept.firstEntry()) != null) {
            forget(oldest.getKey());
        }
        Future<?> unused = loop.schedule(() -> forget(number), keptFor.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static long bytesOf(SessionChange change) {
        if (change instanceof SessionChange.SentAhead ahead) {
            return BYTES_PER_CHANGE
                    + (long) BYTES_PER_LOG_POSITION * ahead.places().size();
        }
        return change instanceof SessionChange.Sent sent && sent.delivery().source() instanceof Delivery.Held held
                ? BYTES_PER_CHANGE + held.message().weight()
                : BYTES_PER_CHANGE;
    }

    private void forget(long number) {
        Kept old = kept.remove(number);
        if (old != null) {
            byClaim.remove(old.claim);
            keptBytes.addAndGet(-old.bytes);
        }
    }

    /**
     * The changes of the client's last claim on this node before the given one, as soon as its session is closed. The
     * caller must close it.
     */
    CompletionStage<LastChanges> before(Claim later) {
        CompletableFuture<Void> answered = requested.get(later.client()); // one of them may be the last
        return answered == null ? knownBefore(later) : answered.thenCompose(all -> knownBefore(later));
    }

    private CompletionStage<LastChanges> knownBefore(Claim later) {
        Map.Entry<Claim, CompletableFuture<List<SessionChange>>> last = byClaim.lowerEntry(later);
        return last == null || !last.getKey().client().equals(later.client())
                ? CompletableFuture.completedStage(LastChanges.NONE)
                : last.getValue()
                        .thenApply(changes -> new LastChanges(last.getKey().epoch(), changes));
    }
}
