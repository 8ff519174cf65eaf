// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup;

/** How the members on this gateway reach their group: its session is held here, or by another gateway. */
interface GroupConnection extends SharedGroup {

    /** To be called once, on the event loop of the group. */
    void start();

    /**
     * Adds a member, on the event loop of the group.
     *
     * @param onJoined called there when the member gets all messages that are stored from now on
     */
    void join(GroupMember member, OrderBy order, Runnable onJoined);

    /**
     * Prepares {@link #close}, on the event loop of the group.
     *
     * @param then called there when closing repeats no message, or after a time-out
     */
    default void finish(Runnable then) {
        then.run();
    }

    /** The last member has left. On the event loop of the group. */
    void close();
}
