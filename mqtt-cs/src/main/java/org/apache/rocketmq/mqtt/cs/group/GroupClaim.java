// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.jspecify.annotations.Nullable;

/** The right of this gateway to the stored session of a group. Used once, on the event loop of the group. */
public interface GroupClaim {

    /** Why a claim ends. */
    enum End {
        /** The last member has left. */
        LEFT,
        TAKEN_OVER,
        LEASE_LOST,
        UNAVAILABLE,
        INTERNAL_ERROR
    }

    /** @param unwritten changes after {@code claimed.state()} that the last owner could not write */
    record Acquired(SessionStore.Claimed claimed, List<SessionChange> unwritten) {}

    @FunctionalInterface
    interface Factory {
        /** @param expirySeconds how long the store keeps the session if this gateway fails */
        GroupClaim create(SessionOwner owner, ClientId session, long expirySeconds);
    }

    /**
     * Claims the session, and ends it on the gateway that had it.
     *
     * @param onDone gets null if a later claim was faster
     */
    void acquire(Consumer<@Nullable Acquired> onDone, Consumer<Throwable> onFailure);

    /** After {@link #acquire}: false as soon as this gateway knows of a later claim, before the session is told. */
    default boolean isCurrent() {
        return true;
    }

    /** Gives the claim up before its session has begun. */
    void cancel();

    /** @param expirySeconds how long the store keeps the session now; null: as long as when it began */
    void end(List<SessionChange> unwritten, End reason, @Nullable Long expirySeconds);
}
