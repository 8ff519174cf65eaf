// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.Delivery;

/** A group of clients with a shared subscription, as its members see it. Safe for any thread. */
public interface SharedGroup {

    /** The client has acknowledged a message, or its session is responsible for it now. */
    void done(GroupMember member, Delivery.Queued message);

    /** Another member must get the message. */
    void returned(GroupMember member, Delivery.Queued message, Reason reason);

    /** The member takes no further messages, but still answers those that it has. See {@link GroupMember#stopped}. */
    void stop(GroupMember member);

    /** The member takes messages again after {@link #stop}. */
    void start(GroupMember member);

    /**
     * The member's connection has ended, and its unanswered messages go to others.
     *
     * @param hasUnknownResult whether the store may have moved messages of QoS 2 to the member's session
     */
    void leave(GroupMember member, boolean hasUnknownResult);

    /** Like {@link #leave}, for a member that joins again at some gateway within a time. */
    void moves(GroupMember member, Kept kept, Duration patience, boolean hasUnknownResult);

    /** The member has these messages from before its move, or from the gateway that held the group before. */
    void keeps(GroupMember member, Kept kept);

    enum Reason {
        /** The message is larger than the client accepts. Other members may accept it. */
        TOO_LARGE,
        /** The client does not acknowledge. Unless it has only skipped this message, it gets nothing more until it does. */
        SILENT,
        /** The member was not sent the message. */
        UNSENT,
        /** The client had the message, and asks to put it back. */
        REQUEUED,
        /** No member gets the message again: it becomes a dead letter of its named queue. */
        REJECTED,
        /** The message of a named queue has expired while it waited for room at the client. */
        EXPIRED
    }
}
