// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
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

    /** Replaces no claim of another user. */
    long NO_EPOCH = 0;

    long ANY_EPOCH = -1;

    /**
     * Like {@link #NO_EPOCH}, but only the login that has the session gets the claim. A client id without a session is
     * {@linkplain Occupied#unused occupied} too. Needs format 7.
     */
    long OWN_SESSION = -2;

    /**
     * Makes this node the owner of a client. A clean start deletes the stored session [MQTT-3.1.2-6]; any other claim
     * resumes it [MQTT-3.1.2-4]. The claim stores a session if its expiry is not 0, or if it resumes one.
     */
    CompletionStage<Claimed> claim(ClaimRequest request);

    /**
     * Claims a client, unless a login with another user or other rules has a session or a will under its id.
     *
     * @param approvedEpoch that of an {@link Occupied} which the holder may replace
     * @param isWanted asked on any thread while the claim {@linkplain #park waits for a move}. It fails with
     *     RETRY when the client has given up, because it would take over the client's next attempt at another gateway
     */
    CompletionStage<Answer> claim(
            ClaimRequest request, Authorizer.Person holder, long approvedEpoch, BooleanSupplier isWanted);

    /**
     * Claims a client, but makes a will of {@link #delayWill} due instead of cancelling it. Fails with RETRY, and has
     * no effect, while the connection of the client moves.
     */
    CompletionStage<Claimed> claimForOperator(ClaimRequest request);

    /** Completes when each node knows the claims that this one has got so far, or has no lease. Fails with RETRY. */
    CompletionStage<Void> claimsKnownToAll();

    /** Changes the stored session atomically, after all earlier calls for the claim. Not for clean claims. */
    CompletionStage<Void> write(Claim claim, List<SessionChange> changes);

    /**
     * Like {@link #write}, and tells which {@link SessionChange.Taken} had no effect.
     *
     * @return packet ids, in this session, of the messages that were not taken
     */
    CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes);

    /** Writes the progress of many sessions as one record. */
    Pack newPack();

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
     * The changes with which a claim has ended after a later claim had fenced it. Empty if the end has not come, or was
     * long ago. Fails with RETRY.
     */
    CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced);

    /**
     * Lets the will of a live claim wait at least so long after the claim has ended, also without a stored session. Any
     * claim of the client from now until then cancels the will. May be repeated. Has no effect if the claim is fenced.
     */
    CompletionStage<Void> delayWill(Claim claim, Duration delay);

    /**
     * Ends a claim, but keeps its session, also a clean one, its routes and its will, while the connection moves between
     * gateways. May be repeated after a failure with category RETRY. Fails with REFUSED, and has no effect, if the claim
     * is fenced.
     *
     * <p>A claim of a parked client waits a moment for {@link #unpark}, because the moving connection may hold a
     * DISCONNECT or acknowledgements. Then it takes the session over as if the client were connected.
     *
     * @param last changes to apply first; those of a clean claim apply to an empty state
     * @param seal the digest of the ticket that may continue the session
     * @param patience after this time the connection counts as broken
     */
    CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience);

    /**
     * Continues a parked claim on this node, with a new epoch, and with the will and the expiry that it had. The result
     * has the state of a clean session too, which is then deleted: the caller must have asked for the routes of its
     * filters. It need not wait for them.
     *
     * <p>Fails with REFUSED unless the claim is parked with this seal, so it succeeds once. After a failure with RETRY
     * the claim is still parked, or it ends like that of a broken connection.
     */
    CompletionStage<Claimed> unpark(Claim parked, Payload seal);

    /** Whether a clean session with these filters keeps their routes after {@link #unpark}. */
    boolean keepsRoutes(Collection<TopicFilter> filters);

    /**
     * Registers a callback for the loss of the lease. All claims of this node have then ended, with their wills due.
     */
    void onLoss(Runnable listener);

    /** Collects writes. For one thread. */
    interface Pack {

        /** Like {@link SessionStore#writeTaken}, but it may wait for {@link #send}. */
        CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes);

        default void send() {}
    }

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
     *     missing in the state; 0 if there was none
     */
    record Claimed(
            Claim claim,
            boolean isPresent,
            SessionState state,
            @Nullable DueWill overtaken,
            @Nullable String previousNode,
            long fencedEpoch) {

        /** In place of the fenced epoch, in replies that the metadata has stored in formats before 3. No gateway gets it. */
        public static final long UNKNOWN = -1;

        /** As the formats before 3 have it. */
        public Claimed(
                Claim claim,
                boolean isPresent,
                SessionState state,
                @Nullable DueWill overtaken,
                @Nullable String previousNode) {
            this(claim, isPresent, state, overtaken, previousNode, UNKNOWN);
        }
    }

    sealed interface Answer {}

    /** @param dueWills the epochs of the client's unpublished wills, at any node */
    record Granted(Claimed claimed, List<Long> dueWills) implements Answer {
        public Granted(Claimed claimed) {
            this(claimed, List.of());
        }
    }

    /**
     * Nothing has changed.
     *
     * @param holder null if the session was stored without its user
     * @param node runs the clean session, and alone knows its subscriptions; null if the state has them
     */
    record Occupied(
            Claim claim,
            Authorizer.@Nullable Person holder,
            SessionState state,
            @Nullable Will will,
            @Nullable String node)
            implements Answer {

        /** The answer to {@link #OWN_SESSION} if no login has anything under the client id. */
        public static Occupied unused(ClientId client) {
            return new Occupied(new Claim(client, NO_EPOCH), null, SessionState.EMPTY, null, null);
        }

        public Occupied with(SessionState whole) {
            return new Occupied(claim, holder, whole, will, node);
        }
    }

    /**
     * The will of a claim that ended without {@link #release}.
     *
     * @param author whose rights decide whether it is published; null if the claim was stored without its user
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
