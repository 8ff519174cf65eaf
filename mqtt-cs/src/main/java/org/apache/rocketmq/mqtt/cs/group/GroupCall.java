// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.jspecify.annotations.Nullable;

/** A request between the gateway that holds a group's session and one that has members of the group. */
sealed interface GroupCall {

    GroupName group();

    /**
     * All members of the group on the calling gateway. Sent when they change and once per second.
     *
     * @param incarnation identifies the run of the calling gateway
     */
    record Members(GroupName group, long incarnation, List<Member> members) implements GroupCall {}

    /** @param number unique in one run of the member's gateway */
    record Member(
            long number,
            Qos qos,
            int window,
            boolean isStored,
            OrderBy order,
            boolean isStopped,
            boolean isExclusive,
            int priority) {}

    /** From the holder, see {@link org.apache.rocketmq.mqtt.cs.deliver.GroupMember#dismiss}. */
    record Dismiss(GroupName group, long member) implements GroupCall {
        /** In place of a member: the holder has lost the group or queue, or given it up. No member has this number. */
        static final long HOLDER = 0;
    }

    /** The connection of a member has ended, see {@link org.apache.rocketmq.mqtt.cs.deliver.SharedGroup#leave}. */
    record Leave(GroupName group, long member, boolean hasUnknownResult) implements GroupCall {}

    /** See {@link SharedGroup#moves}. */
    record Moves(GroupName group, long member, Kept kept, long patienceMillis, boolean hasUnknownResult)
            implements GroupCall {}

    /** See {@link SharedGroup#keeps}. */
    record Keeps(GroupName group, long member, Kept kept) implements GroupCall {}

    record Answers(GroupName group, List<Answer> answers) implements GroupCall {}

    /** @param reason why the message is returned; null if it is done */
    record Answer(long member, @Nullable Reason reason, Entry entry) {}

    /** From the holder, to a member on the called gateway. Without entries, it confirms that the member is stopped. */
    record Give(GroupName group, long member, List<Entry> entries) implements GroupCall {
        /** Asks whether the holder knows all that the called gateway has to tell. No member has the number 0. */
        static Give check(GroupName group) {
            return new Give(group, 0, List.of());
        }

        boolean isCheck() {
            return member == 0;
        }
    }

    /**
     * A message in the group's light queue, and in flight in the group's session.
     *
     * @param message null if the called gateway must read it from RocketMQ, or knows it
     * @param queue null if the group has only one
     * @param storedAtMillis 0 unless the group is a named queue
     */
    record Entry(
            long epoch,
            int packetId,
            Qos qos,
            String broker,
            long offset,
            long logPosition,
            @Nullable Message message,
            @Nullable QueueName queue,
            boolean isRedelivered,
            long storedAtMillis,
            int returns) {

        static Entry of(GroupMessage message, @Nullable Message content) {
            Delivery.Queued source = message.source();
            return new Entry(
                    message.group().epoch(),
                    message.packetId(),
                    message.qos(),
                    source.broker(),
                    source.offset(),
                    source.place(),
                    content,
                    source.queue(),
                    message.isRedelivered(),
                    message.storedAtMillis(),
                    message.returns());
        }

        /** For an answer, of which the holder reads only the source. */
        static Entry of(Delivery.Queued source) {
            return new Entry(
                    0,
                    0,
                    Qos.AT_MOST_ONCE,
                    source.broker(),
                    source.offset(),
                    source.place(),
                    null,
                    source.queue(),
                    false,
                    0,
                    0);
        }

        Delivery.Queued sourceIn(QueueName only) {
            return new Delivery.Queued(queue == null ? only : queue, broker, offset, logPosition);
        }
    }
}
