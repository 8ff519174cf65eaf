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

    private final ConcurrentNavigableMap<Claim, Last> byClaim = new ConcurrentSkipListMap<>(BY_CLIENT_AND_EPOCH);

    /** Completes when the claims that this node has requested for a client so far are answered. */
    private final Map<ClientId, CompletableFuture<Void>> requested = new ConcurrentHashMap<>();

    /** Claims that have ended, the oldest first. */
    private final Queue<Kept> kept = new ConcurrentLinkedQueue<>();

    private final long maxBytes;
    private final AtomicLong keptBytes = new AtomicLong();

    private record Kept(Claim claim, long bytes) {}

    private static final class Last {
        final CompletableFuture<List<SessionChange>> changes = new CompletableFuture<>();
        volatile boolean hasEnded;

        /** Whether another node has claimed the client since. */
        volatile boolean isFollowedElsewhere;

        /** Whether this node has requested a claim after this one was over, or has ended a later one. */
        volatile boolean isFollowedHere;
    }

    public UnwrittenChanges(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A claim is requested. The caller completes the result after {@link #claimed}, or after a failure. */
    public CompletableFuture<Void> claimRequested(ClientId client, boolean cleanStart) {
        Map.Entry<Claim, Last> last = entryBefore(new Claim(client, Long.MAX_VALUE));
        // The new claim cannot fence a claim that is over, so it must not apply that claim's end of the session.
        // (EndedSessionTest#keepsASessionThatBeganElsewhereAfterTheEnd)
        if (last != null && (last.getValue().hasEnded || last.getValue().isFollowedElsewhere)) {
            last.getValue().isFollowedHere = true;
        }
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
        byClaim.put(claim, new Last());
    }

    public void claimedElsewhere(ClientId client) {
        Map.Entry<Claim, Last> last = entryBefore(new Claim(client, Long.MAX_VALUE));
        if (last != null) {
            last.getValue().isFollowedElsewhere = true;
        }
    }

    /**
     * For a store that does not tell which claim a later one has fenced.
     *
     * @param isHere whether the later claim is of this node
     * @return false if another claim may have come between the two
     */
    public boolean isDirectlyFollowed(Claim earlier, boolean isHere) {
        Last last = byClaim.get(earlier);
        return last != null && !last.isFollowedHere && !(isHere && last.isFollowedElsewhere);
    }

    /** The session of a claim has stopped changing. Ignores claims without a stored session, like {@link #ended}. */
    public void closed(Claim claim, List<SessionChange> unwritten) {
        Last last = byClaim.get(claim);
        if (last != null) {
            last.changes.complete(unwritten);
        }
    }

    /** The claim has ended in the metadata, with its changes or through a later claim. */
    public void ended(Claim claim) {
        closed(claim, List.of()); // if it has failed before that, the next claim must not wait forever
        Last last = byClaim.get(claim);
        if (last == null) {
            return;
        }
        last.hasEnded = true;
        Map.Entry<Claim, Last> earlier = entryBefore(claim);
        if (earlier != null) {
            earlier.getValue().isFollowedHere = true;
        }
        List<SessionChange> changes = last.changes.getNow(List.of());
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
        Map.Entry<Claim, Last> last = entryBefore(later);
        return last == null
                ? CompletableFuture.completedStage(LastChanges.NONE)
                : last.getValue()
                        .changes
                        .thenApply(changes -> new LastChanges(last.getKey().epoch(), changes));
    }

    private Map.@Nullable Entry<Claim, Last> entryBefore(Claim later) {
        Map.Entry<Claim, Last> last = byClaim.lowerEntry(later);
        return last != null && last.getKey().client().equals(later.client()) ? last : null;
    }
}
