// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.util.Timestamp;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * Holds a read back until it is certain that this member still leads. Without a valid lease, Ratis skips its check of the leader
 * if the commit index was confirmed once ({@code ReadIndexHeartbeats}). A leader that is cut off then answers from its old
 * state until it steps down. Delete this class when a release checks each time. Any thread.
 */
final class LeaderProof {
    /** Well below the time for which a follower votes for no other member. */
    static final Duration LEASE = Duration.ofMillis(420);

    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int MOST_PAUSES = 200;

    private final Host host;
    private final Map<RaftPeerId, Supplier<Timestamp>> confirmations = new ConcurrentHashMap<>();

    /** During a transfer, followers vote although the lease lasts. So earlier confirmations prove nothing. */
    private volatile boolean isTransferring;

    private volatile Timestamp transferEnd = Timestamp.currentTime();

    LeaderProof(Host host) {
        this.host = host;
    }

    /** @param confirmed when the last request was sent that the follower has confirmed */
    void follow(RaftPeerId follower, Supplier<Timestamp> confirmed) {
        confirmations.put(follower, confirmed);
    }

    void beginTransfer() {
        isTransferring = true;
    }

    void endTransfer() {
        transferEnd = Timestamp.currentTime();
        isTransferring = false;
    }

    /**
     * Completes when most voters have confirmed this leader: within the lease, or after this call.
     *
     * @param others the voters without this member
     * @param lease the time after a confirmation in which a follower votes for no other member
     */
    CompletableFuture<Void> await(List<RaftPeerId> others, Duration lease) {
        Timestamp now = Timestamp.currentTime();
        Timestamp since = isTransferring ? now : Timestamp.latest(now.addTimeMs(-lease.toMillis()), transferEnd);
        return await(others, since, 0);
    }

    private CompletableFuture<Void> await(List<RaftPeerId> others, Timestamp since, int pauses) {
        int confirming = 1;
        for (RaftPeerId voter : others) {
            Supplier<Timestamp> confirmed = confirmations.get(voter);
            confirming += confirmed != null && confirmed.get().compareTo(since) >= 0 ? 1 : 0;
        }
        if (2 * confirming > others.size() + 1) {
            return CompletableFuture.completedFuture(null);
        }
        return pauses == MOST_PAUSES
                ? CompletableFuture.failedFuture(new StateMachineException("this member does not lead"))
                : host.delay(PAUSE)
                        .thenCompose(over -> await(others, since, pauses + 1))
                        .toCompletableFuture();
    }
}
