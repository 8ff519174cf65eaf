// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.jspecify.annotations.Nullable;

/** A store of sessions that knows their users. Safe for any thread; no method blocks. */
public interface OwnedSessions {

    /** Replaces no claim of another user. */
    long NO_EPOCH = 0;

    long ANY_EPOCH = -1;

    /**
     * Claims a client, unless a login with another user or other rules has a session or a will under its id.
     *
     * @param approvedEpoch that of an {@link Occupied} which the holder may replace
     * @param isWanted asked on any thread while the claim {@linkplain SessionParking waits for a move}. It fails with
     *     RETRY when the client has given up, because it would take over the client's next attempt at another gateway
     */
    CompletionStage<Answer> claim(ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted);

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
