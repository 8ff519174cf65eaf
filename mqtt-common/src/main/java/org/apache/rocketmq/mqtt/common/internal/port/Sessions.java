// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.jspecify.annotations.Nullable;

/**
 * All that a gateway asks of its store of sessions. The store of a plug-in has an adapter. Any thread; never blocks.
 */
public interface Sessions extends SessionStore {
    /** Replaces no claim of another user. */
    long NO_EPOCH = 0;

    long ANY_EPOCH = -1;

    /**
     * Claims a client, unless a login with another user or other rules has a session or a will under its id.
     *
     * @param approvedEpoch that of an {@link Occupied} which the holder may replace
     * @param isWanted asked on any thread while the claim {@linkplain #canPark waits for a move}. It fails with
     *     RETRY when the client has given up, because it would take over the client's next attempt at another gateway
     */
    CompletionStage<Answer> claim(ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted);

    /**
     * Claims a client, but makes a will of {@link #delayWill} due instead of cancelling it. Fails with RETRY, and has
     * no effect, while the connection of the client moves.
     */
    CompletionStage<Claimed> claimForOperator(ClaimRequest request);

    /** Whether each node learns which clients other nodes have claimed. */
    boolean announcesClaims();

    /** Completes when each node knows the claims that this one has got so far, or has no lease. Fails with RETRY. */
    CompletionStage<Void> claimsKnownToAll();

    /** Writes the progress of many sessions as one record. */
    Pack newPack();

    /** Whether a client's new node can find the changes that its former node wrote too late. */
    boolean keepsLateEnds();

    /** Empty if the end has not come, or was long ago. Fails with RETRY. */
    CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced);

    /** Whether large sessions are read and written in parts. */
    boolean storesParts();

    /** Whether a clean session with these filters keeps their routes after {@link #unpark}. */
    boolean keepsRoutes(Collection<TopicFilter> filters);

    boolean delaysWills();

    /**
     * Lets the will of a live claim wait at least so long after the claim has ended, also without a stored session. Any
     * claim of the client from now until then cancels the will. May be repeated. Has no effect if the claim is fenced,
     * or during an upgrade from a release without it.
     */
    CompletionStage<Void> delayWill(Claim claim, Duration delay);

    /**
     * Whether the store keeps a session, also a clean one, while its connection moves between gateways. A claim of a
     * parked client waits a moment for {@link #unpark}, because the moving connection may hold a DISCONNECT or
     * acknowledgements. Then it takes the session over as if the client were connected.
     */
    boolean canPark();

    /**
     * Ends a claim, but keeps its session, its routes and its will. May be repeated after a failure with category
     * RETRY. Fails with REFUSED, and has no effect, if the claim is fenced.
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

    /** Collects writes. For one thread. */
    interface Pack {

        /** Like {@link SessionStore#writeTaken}, but it may wait for {@link #send}. */
        CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes);

        default void send() {}
    }

    sealed interface Answer {}

    /** @param dueWills the epochs of the client's unpublished wills, at any node; empty before format 5 */
    record Granted(Claimed claimed, List<Long> dueWills) implements Answer {

        public Granted(Claimed claimed) {
            this(claimed, List.of());
        }
    }

    /**
     * Nothing has changed.
     *
     * @param holder null if an earlier release has stored the session
     * @param node runs the clean session, and alone knows its subscriptions; null if the state has them
     */
    record Occupied(
            Claim claim,
            @Nullable Person holder,
            SessionState state,
            @Nullable Will will,
            @Nullable String node) implements Answer {

        public Occupied with(SessionState whole) {
            return new Occupied(claim, holder, whole, will, node);
        }
    }
}
