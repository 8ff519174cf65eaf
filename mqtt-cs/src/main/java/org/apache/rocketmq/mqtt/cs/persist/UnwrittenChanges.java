// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of the stored sessions of this node, for the claim that follows.
 *
 * <p>A client disconnects, and connects again at once. Its new claim reaches the metadata before the release of the old
 * claim. The release then has no effect, and its answer does not say so. Without its changes, the client would get
 * acknowledged messages again. So they stay here after the release, until newer changes need the memory.
 * See {@code ReconnectTest#releaseWithoutEffectMayBeAnsweredBeforeTheClaim}.
 *
 * <p>Safe for any thread.
 */
public final class UnwrittenChanges {

    private static final int BYTES_PER_CLAIM = 400;
    private static final int BYTES_PER_CHANGE = 80;
    private static final int BYTES_PER_LOG_POSITION = 24;

    public static final Comparator<Claim> BY_CLIENT_AND_EPOCH =
            Comparator.comparing((Claim claim) -> claim.client().value()).thenComparingLong(Claim::epoch);

    private final ConcurrentNavigableMap<Claim, CompletableFuture<List<SessionChange>>> byClaim =
            new ConcurrentSkipListMap<>(BY_CLIENT_AND_EPOCH);

    /** Completes when the claims that this node has requested for a client so far are answered. */
    private final Map<ClientId, CompletableFuture<Void>> requested = new ConcurrentHashMap<>();

    /** Claims that have ended, the oldest first. */
    private final Queue<Kept> kept = new ConcurrentLinkedQueue<>();

    private final long maxBytes;
    private final AtomicLong keptBytes = new AtomicLong();

    private record Kept(Claim claim, long bytes) {}

    public UnwrittenChanges(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A claim is requested. The caller completes the result after {@link #claimed}, or after a failure. */
    public CompletableFuture<Void> claimRequested(ClientId client, boolean cleanStart) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        if (cleanStart) {
            return answered; // it has no changes to pass on, so no question waits for it
        }
        CompletableFuture<Void> all = requested.merge(client, answered, CompletableFuture::allOf);
        CompletionStage<Void> _ = all.whenComplete((done, fault) -> requested.remove(client, all));
        return answered;
    }

    /** This node has the claim of a stored session. {@link #closed} and {@link #ended} must follow. */
    public void claimed(Claim claim) {
        byClaim.put(claim, new CompletableFuture<>());
    }

    /** The session of a claim has stopped changing. Ignores claims without a stored session, like {@link #ended}. */
    public void closed(Claim claim, List<SessionChange> unwritten) {
        CompletableFuture<List<SessionChange>> last = byClaim.get(claim);
        if (last != null) {
            last.complete(unwritten);
        }
    }

    /** The claim has ended in the metadata, with its changes or through a later claim. */
    public void ended(Claim claim) {
        closed(claim, List.of()); // if it has failed before that, the next claim must not wait forever
        CompletableFuture<List<SessionChange>> last = byClaim.get(claim);
        if (last == null) {
            return;
        }
        List<SessionChange> changes = last.getNow(List.of());
        if (changes.isEmpty()) {
            byClaim.remove(claim);
            return;
        }
        long bytes = BYTES_PER_CLAIM
                + changes.stream().mapToLong(UnwrittenChanges::bytesOf).sum();
        kept.add(new Kept(claim, bytes));
        keptBytes.addAndGet(bytes);
        Kept oldest;
        while (keptBytes.get() > maxBytes && (oldest = kept.poll()) != null) {
            byClaim.remove(oldest.claim);
            keptBytes.addAndGet(-oldest.bytes);
        }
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

    /**
     * The changes of the client's last claim on this node before the given one, as soon as its session is closed. The
     * caller must close it.
     */
    public CompletionStage<LastChanges> before(Claim later) {
        // The claim before the later one may be a claim of this node whose answer has not arrived. It inherits changes,
        // and passes them on. (ReconnectTest#connectionWithoutConnackPassesTheChangesOn)
        CompletableFuture<Void> answered = requested.get(later.client());
        return answered == null ? knownBefore(later) : answered.thenCompose(all -> knownBefore(later));
    }

    /**
     * Like {@link #before}, but does not wait for requested claims. Without the metadata, they get no answer, and the
     * client would wait. See {@code UnwrittenChangesTest#tellsTheKnownChangesWhileAClaimHasNoAnswer}.
     */
    public CompletionStage<LastChanges> knownBefore(Claim later) {
        Map.Entry<Claim, CompletableFuture<List<SessionChange>>> last = entryBefore(later);
        return last == null
                ? CompletableFuture.completedStage(LastChanges.NONE)
                : last.getValue()
                        .thenApply(changes -> new LastChanges(last.getKey().epoch(), changes));
    }

    private Map.@Nullable Entry<Claim, CompletableFuture<List<SessionChange>>> entryBefore(Claim later) {
        Map.Entry<Claim, CompletableFuture<List<SessionChange>>> last = byClaim.lowerEntry(later);
        return last != null && last.getKey().client().equals(later.client()) ? last : null;
    }
}
