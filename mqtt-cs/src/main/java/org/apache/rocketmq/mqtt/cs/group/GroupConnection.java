// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** How the members on this gateway reach their group: its session is held here, or by another gateway. */
interface GroupConnection extends SharedGroup {

    /** To be called once, on the event loop of the group. */
    void start();

    /**
     * Adds a member, on the event loop of the group.
     *
     * @param onJoined called there when the member gets all messages that are stored from now on
     */
    void join(GroupMember member, OrderBy order, boolean isStopped, Runnable onJoined);

    /**
     * Passes a request to a named queue, behind the earlier answers of all members here. On the event loop of the group.
     *
     * @param number the same if the member repeats the request, which then takes effect once
     */
    CompletionStage<QueueAnswer> ask(GroupMember member, long number, QueueRequest request);

    /**
     * Prepares {@link #close}, on the event loop of the group.
     *
     * @param then called there when closing repeats no message, or after a time-out
     */
    default void finish(Runnable then) {
        then.run();
    }

    /** What a member has said, as a call of a connection. */
    record Notice(GroupMember member, Consumer<GroupConnection> call) {}

    /** The notices that may not have reached the holder, in their order. On the event loop of the group. */
    default List<Notice> unconfirmed() {
        return List.of();
    }

    /** The last member has left. On the event loop of the group. */
    void close();
}
