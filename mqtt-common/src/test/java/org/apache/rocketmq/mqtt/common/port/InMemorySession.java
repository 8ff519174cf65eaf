// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Occupied;
import org.jspecify.annotations.Nullable;

/** The latest claim and the session of one client in {@link InMemoryMetadata}, which guards it. */
final class InMemorySession {

    final Claim claim;
    boolean clean;
    boolean released;
    boolean isDrained;
    long expirySeconds;

    @Nullable
    Will will;

    /** Null if the claim has named no user. */
    @Nullable
    Person holder;

    /** Null unless the claim is parked. */
    @Nullable
    Payload seal;

    SessionState state = SessionState.EMPTY;

    InMemorySession(Claim claim) {
        this.claim = claim;
    }

    /** Whether the will waits until its delay or the session ends. */
    boolean delaysWill() {
        return !clean && expirySeconds != 0 && will != null && will.delaySeconds() > 0;
    }

    DueWill dueWill() {
        return new DueWill(claim, Objects.requireNonNull(will), holder);
    }

    /** What the owner would lose if another login got the client; null if nothing. */
    @Nullable
    Occupied keptFrom(Person next) {
        if (holder == null) {
            return state.subscriptions().isEmpty() ? null : new Occupied(claim, null, state, null, null);
        }
        return next.user().equals(holder.user()) && next.rules().equals(holder.rules())
                ? null
                : new Occupied(claim, holder, state, will, clean && seal == null ? "here" : null);
    }

    /** Whether the session has the message of a shared group already. */
    boolean has(SessionChange.Taken taken) {
        return state.inflight().contains(taken.delivery());
    }

    /** Removes a message from the session of a shared group. Returns false if it is not there. */
    static boolean give(@Nullable InMemorySession group, SessionChange.Taken taken) {
        if (group == null || group.released || group.claim.epoch() != taken.epoch()) {
            return false;
        }
        SessionState before = group.state;
        group.state = before.after(List.of(new SessionChange.Completed(taken.groupPacketId())));
        return !group.state.equals(before);
    }

    /** Changes the state and the routes of the subscriptions. */
    void apply(List<SessionChange> changes, InMemoryRoutes routes) {
        SessionState before = state;
        SessionState after = before.after(changes);
        state = after;
        after.subscriptions().keySet().stream()
                .filter(filter -> !before.subscriptions().containsKey(filter))
                .forEach(filter -> routes.add(filter).toCompletableFuture().join());
        before.subscriptions().keySet().stream()
                .filter(filter -> !after.subscriptions().containsKey(filter))
                .forEach(routes::remove);
    }

    /** Applies the expiry that the client chose in its DISCONNECT. */
    void setExpiry(List<SessionChange> last) {
        for (SessionChange change : last) {
            if (change instanceof SessionChange.ExpiresAfter chosen) {
                expirySeconds = chosen.seconds();
            }
        }
    }
}
