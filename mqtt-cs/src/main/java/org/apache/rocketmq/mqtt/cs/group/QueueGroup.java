// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/**
 * What {@code cs.queue} needs of {@link SharedGroups} and {@link LocalGroup} beside their public methods. Plug-ins know these
 * two classes, so each type that their public methods lead to would have to stay as it is. Any thread.
 */
public final class QueueGroup {

    private QueueGroup() {}

    /** Opens a named queue for one more member, as {@link SharedGroups#open(GroupName, GroupServices)} opens a group. */
    public static LocalGroup open(SharedGroups groups, GroupName name, GroupServices loop, QueueFactory factory) {
        return groups.open(name, loop, factory);
    }

    /** See {@link GroupConnection#ask}. */
    public static CompletionStage<QueueAnswer> ask(
            LocalGroup queue, GroupMember member, long number, QueueRequest request) {
        return queue.ask(member, number, request);
    }
}
