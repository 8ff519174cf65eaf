// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMember;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/**
 * What {@code cs.queue} needs of {@link SharedGroups} and {@link LocalGroup} beside their public methods. Plug-ins know these
 * two classes, so each type that their public methods lead to would have to stay as it is. Any thread.
 */
public final class QueueGroup {

    private QueueGroup() {}

    /** The groups of a gateway, which include its named queues. */
    public static SharedGroups newGroups(Peers peers, Nodes nodes, Meters meters, QueueFactory queues) {
        return new SharedGroups(peers, nodes, meters, queues);
    }

    /** See {@link GroupConnection#ask}. */
    public static CompletionStage<QueueAnswer> ask(
            LocalGroup queue, GroupMember member, long number, QueueRequest request) {
        return queue.ask(member, number, request);
    }
}
