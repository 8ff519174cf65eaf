// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;

/**
 * The latest claim of a client.
 *
 * @param clean whether the client has no stored session
 * @param endedAt time at which the claim ended or was parked; 0 for a live claim
 * @param node owner of the client; null if the claim was released, is parked or has ended
 * @param will will of a live claim, or will of an ended one that waits for its delay; null if there is none
 * @param expirySeconds how long the session is kept after the claim has ended, see {@link ClaimRequest}
 * @param firstEpoch epoch of the CONNECT if the connection or the session has moved since; otherwise 0
 * @param holder the last login; null for groups, and if only operators or earlier releases have claimed the client
 */
public record ClaimRow(
        long epoch,
        boolean clean,
        long endedAt,
        @Nullable String node,
        @Nullable Will will,
        long expirySeconds,
        @Nullable Transit transit,
        long firstEpoch,
        @Nullable Person holder) {

    private static final long NEVER = Long.MAX_VALUE;

    /** As events and the API show it. */
    public long epochOfConnect() {
        return firstEpoch == 0 ? epoch : firstEpoch;
    }

    @Nullable
    public String user() {
        return holder == null ? null : holder.user();
    }

    public boolean isLive() {
        return node != null;
    }

    /** The node that has not released this claim, whether it still has a lease or not. */
    @Nullable
    public String unreleasedAt() {
        return transit instanceof Transit.Lapsed lapsed ? lapsed.lastNode() : node;
    }

    public boolean isParked() {
        return transit instanceof Transit.Parked;
    }

    /** Whether a new claim should wait for the connection. */
    public boolean isMoving(long nowMillis) {
        return isParked()
                || (transit instanceof Transit.Arrived arrived
                        && nowMillis < arrived.atMillis() + Result.Moving.ARRIVAL_MILLIS);
    }

    public boolean isConnected() {
        return isLive() || isParked();
    }

    /** Whether {@code Table.SESSIONS} has the present state of the client. */
    public boolean hasState() {
        return !clean || isParked();
    }

    /** Whether the row only keeps the will of a drained client. */
    public boolean isOnlyWill() {
        return clean && !isConnected();
    }

    /** Whether the will must wait, since the client was drained and may still return in time. */
    public boolean awaitsReturn(long nowMillis) {
        return will != null && transit instanceof Transit.Drained && (isLive() || nowMillis < awaitedUntil());
    }

    private long awaitedUntil() {
        return endedAt + (transit instanceof Transit.Drained drained ? drained.willDelayMillis() : 0);
    }

    /** Whether the will must wait, since the session goes on and its client may connect again. */
    public boolean delaysWill() {
        return !clean && expirySeconds != 0 && will != null && will.delaySeconds() > 0;
    }

    /** Whether the stored session of an ended claim has expired. */
    public boolean hasExpired(long nowMillis) {
        return !isConnected() && sessionEndsAt() <= nowMillis;
    }

    /** Whether the delay of an ended claim's will is over. */
    public boolean isWillDue(long nowMillis) {
        return !isConnected() && willDueAt() <= nowMillis;
    }

    /** When the stored session of an ended claim expires; {@link Long#MAX_VALUE} if the leader decides about it. */
    private long sessionEndsAt() {
        return expirySeconds == ClaimRequest.LONGEST ? NEVER : endedAt + expirySeconds * 1_000;
    }

    /** When the will of an ended claim is due: after its delay or with the session; {@link Long#MAX_VALUE}: never. */
    private long willDueAt() {
        if (will == null) {
            return NEVER;
        }
        long asked = clean ? endedAt : Math.min(endedAt + will.delaySeconds() * 1_000, sessionEndsAt());
        return Math.max(asked, awaitedUntil());
    }

    /** The next time at which something happens to an ended or parked claim; {@link Long#MAX_VALUE}: never. */
    public long nextAt() {
        return transit instanceof Transit.Parked parked ? parked.untilMillis() : Math.min(sessionEndsAt(), willDueAt());
    }

    public ClaimRow withoutWill() {
        return new ClaimRow(epoch, clean, endedAt, node, null, expirySeconds, transit, firstEpoch, holder);
    }

    public ClaimRow with(@Nullable Transit next) {
        return new ClaimRow(epoch, clean, endedAt, node, will, expirySeconds, next, firstEpoch, holder);
    }

    public ClaimRow ended(long nowMillis, long keptSeconds) {
        return new ClaimRow(
                epoch,
                clean,
                nowMillis,
                null,
                will,
                keptSeconds,
                transit instanceof Transit.Drained || transit instanceof Transit.Lapsed ? transit : null,
                firstEpoch,
                holder);
    }

    public ClaimRow withoutSession() {
        return new ClaimRow(epoch, true, endedAt, node, will, ClaimRequest.LONGEST, transit, firstEpoch, holder);
    }
}
