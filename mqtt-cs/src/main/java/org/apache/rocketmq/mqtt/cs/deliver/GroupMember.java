// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.jspecify.annotations.Nullable;

/** A client that gets a share of a group's messages, connected to this node or another one. Safe for any thread. */
public interface GroupMember {

    /** The highest QoS that the client gets. */
    Qos qos();

    /** How many messages the member takes before it has answered the first; 0 if it asks for each. */
    int window();

    /** Whether the store keeps the member's session, so that it can take messages of QoS 2 over from the group. */
    boolean isStored();

    /** Delivers messages in this order. Each gets one answer through {@link SharedGroup}, or the member leaves. */
    void take(List<GroupMessage> messages);

    /** Follows the last messages that a shared subscription is given before its {@link SharedGroup#stop}. */
    default void stopped() {}

    /** Whether the member takes no messages before {@link SharedGroup#start}. Asked on the thread that joins. */
    default boolean joinsStopped() {
        return false;
    }

    /** What the member brings from a move; null if it is new. Asked on the thread that joins. */
    default @Nullable Kept arrival() {
        return null;
    }

    /** Another gateway may hold the group next, and must be told what the member {@linkplain SharedGroup#keeps keeps}. */
    default void holderLost() {}

    /** Whether the member must be the only consumer of its named queue. */
    default boolean isExclusive() {
        return false;
    }

    /** A named queue prefers the members with the highest priority, as long as they have room. */
    default int priority() {
        return 0;
    }

    /** The named queue gives the member nothing more: it is deleted, or belongs to an exclusive consumer. */
    default void dismiss() {}
}
