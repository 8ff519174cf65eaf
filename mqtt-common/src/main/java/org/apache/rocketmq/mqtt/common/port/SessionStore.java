// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.jspecify.annotations.Nullable;

/**
 * Stores which node owns each client, and the state of persistent sessions. A completed stage means that the change is
 * durable. Safe for any thread; no method blocks.
 *
 * <p>The {@link RouteTable} knows a client while it has a claim or a stored session, and the filters of the session.
 *
 * <p>A later claim of the same client fences all earlier ones: their writes fail with category REFUSED. After a failure
 * with category RETRY, the write may have taken effect, and may be repeated.
 */
public interface SessionStore {

    /**
     * Makes this node the owner of a client. A clean claim deletes the stored session [MQTT-3.1.2-6]. Any other claim
     * creates a session or resumes the stored one [MQTT-3.1.2-4].
     *
     * @param will will that is due if the claim ends without {@link #release}
     */
    CompletionStage<Claimed> claim(ClientId client, boolean clean, @Nullable Will will);

    /**
     * Also stores the start positions of queues that the session does not read yet. If the returned state lacks them,
     * the caller must write them.
     */
    default CompletionStage<Claimed> claim(
            ClientId client, boolean clean, @Nullable Will will, Map<QueueName, StartPoint> positions) {
        return claim(client, clean, will);
    }

    /**
     * Makes this node the owner of a client, for any combination of Clean Start and session expiry in MQTT 5.0. The
     * claim stores a session if its expiry is not 0, or if it resumes a stored session.
     */
    default CompletionStage<Claimed> claim(ClaimRequest request) {
        if (request.cleanStart() && request.expirySeconds() != 0) { // for a store that knows only two kinds of claims
            return claim(request.client(), true, null)
                    .thenCompose(deleted -> claim(request.client(), false, request.will(), request.positions())
                            .thenApply(created -> new Claimed(
                                    created.claim(),
                                    false,
                                    created.state(),
                                    deleted.overtaken(),
                                    deleted.previousNode(),
                                    deleted.fencedEpoch())));
        }
        return claim(request.client(), request.cleanStart(), request.will(), request.positions());
    }

    /** Changes the stored session atomically, after all earlier calls for the claim. Not for clean claims. */
    CompletionStage<Void> write(Claim claim, List<SessionChange> changes);

    /**
     * Like {@link #write}, and tells which {@link SessionChange.Taken} had no effect.
     *
     * @return packet ids, in this session, of the messages that were not taken. A plug-in that stores sessions without
     *     this method cannot prevent that two members of a shared group get a message of QoS 2
     */
    default CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
        return write(claim, changes).thenApply(done -> Set.of());
    }

    /**
     * Whether the store accepts {@link SessionChange.SentAhead} and {@link SessionChange.ReachedOffset}. If not, a client
     * can get the messages of the last moments of a connection again, and those that expire while it is away are not counted.
     */
    default boolean storesSentAhead() {
        return false;
    }

    /** Whether the store accepts {@link SessionChange.SawEntry}. If not, a resume costs a pull for each used queue. */
    default boolean storesKnownEntries() {
        return false;
    }

    /**
     * Ends a claim without its will. A persistent session stays until it expires. Does nothing if a later claim exists.
     * If the claim has ended with the lease of its node, the changes should still be applied.
     *
     * @param last changes to apply first; empty for a clean claim
     */
    CompletionStage<Void> release(Claim claim, List<SessionChange> last);

    /**
     * Ends a claim after a connection failure. Its will is due to this node until {@link WillStore#published} is called
     * or the node dies. May be called again.
     *
     * @return the will that this node must publish. Empty if there is none, or if another node must publish it because
     *     a later claim exists or this node lost its lease
     */
    CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last);

    /**
     * Registers a callback for the loss of the lease. All claims of this node have then ended, with their wills due.
     */
    void onLoss(Runnable listener);

    /**
     * What a client requests with CONNECT.
     *
     * @param cleanStart whether a stored session is deleted first
     * @param expirySeconds how long the session is kept after the connection; 0: it ends with the connection;
     *     {@link #LONGEST}: as long as the store keeps sessions
     * @param will will that is due if the claim ends without {@link #release}. If its delay is shorter than the expiry,
     *     it is due after the delay, and not at all if the client resumes the session before
     * @param positions start positions of queues that the session does not read yet
     */
    record ClaimRequest(
            ClientId client,
            boolean cleanStart,
            long expirySeconds,
            @Nullable Will will,
            Map<QueueName, StartPoint> positions) {

        public static final long LONGEST = -1;
    }

    /** The right of one node to own a client. The epoch grows with each claim of the client. */
    record Claim(ClientId client, long epoch) {}

    /**
     * The result of {@link #claim}.
     *
     * @param isPresent whether a session was stored; becomes the session-present flag of CONNACK
     * @param state the stored session; empty for a clean claim
     * @param overtaken the will of an earlier claim that was not released; the new owner must publish it
     * @param previousNode another node to which the client may still be connected, and which must be told
     * @param fencedEpoch epoch of the claim that its node had not released when this one was made, so that its last changes may be
     *     missing in the state; 0 if there was none; {@link #UNKNOWN} if the store does not tell
     */
    record Claimed(
            Claim claim,
            boolean isPresent,
            SessionState state,
            @Nullable DueWill overtaken,
            @Nullable String previousNode,
            long fencedEpoch) {

        public static final long UNKNOWN = -1;

        public Claimed(
                Claim claim,
                boolean isPresent,
                SessionState state,
                @Nullable DueWill overtaken,
                @Nullable String previousNode) {
            this(claim, isPresent, state, overtaken, previousNode, UNKNOWN);
        }
    }

    /**
     * The will of a claim that ended without {@link #release}.
     *
     * @param author whose rights decide whether it is published; null if the store does not know
     * @param heldSinceMillis since when a retained will has waited for a drain or a lease, in Unix milliseconds; otherwise 0
     */
    record DueWill(Claim claim, Will will, Authorizer.@Nullable Person author, long heldSinceMillis) {
        public DueWill(Claim claim, Will will, Authorizer.@Nullable Person author) {
            this(claim, will, author, 0);
        }

        public DueWill(Claim claim, Will will) {
            this(claim, will, null);
        }

        /** The key under which the will message is stored, so that repeated attempts store it once. */
        public String key() {
            return "will-" + claim.epoch() + "-" + claim.client().value();
        }
    }
}
