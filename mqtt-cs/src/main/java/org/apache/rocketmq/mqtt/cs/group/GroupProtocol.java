// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I32;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.QOS;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.TEXT;
import static org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs.listOf;

import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.deliver.Kept;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.deliver.memory.GroupMove;
import org.apache.rocketmq.mqtt.cs.group.request.GroupAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** The bytes of a {@link GroupCall} and its answer. Gateways of different releases exchange them during an upgrade. */
final class GroupProtocol {

    private static final Codec<GroupName> GROUP = Codec.record(GroupName.class, TEXT, PeerCodecs.FILTER);

    /** Null stands for a message that is done. */
    private static final Codec<Reason> REASON = Codec.numbered(
            "reason",
            Arrays.asList(
                    null,
                    Reason.TOO_LARGE,
                    Reason.SILENT,
                    Reason.UNSENT,
                    Reason.REQUEUED,
                    Reason.REJECTED,
                    Reason.EXPIRED));

    private static final Codec<Kept> KEPT =
            Codec.record(Kept.class, I64, listOf(GroupMove.SOURCE), listOf(GroupMove.SOURCE));

    private static final Codec<GroupAnswer> ANSWER =
            Codec.numbered("answer", List.of(GroupAnswer.NO, GroupAnswer.YES, GroupAnswer.WAIT));

    static final PeerService<GroupCall, GroupAnswer> SERVICE = new PeerService<>(
            Peers.Service.GROUPS,
            calls(Codec.implied(null), Codec.implied(false), Codec.implied(0L)).codec(),
            ANSWER);

    static final PeerService<GroupCall, GroupAnswer> OF_QUEUES =
            new PeerService<>(Peers.Service.QUEUES, callsOfQueues(), ANSWER);

    private static final Codec<QueueRequest> REQUEST = new Union<QueueRequest>("queue request")
            .add(1, QueueRequest.Inspect.class)
            .add(2, QueueRequest.Count.class)
            .add(3, QueueRequest.Declare.class, QueueSettings.FORMAT, PeerCodecs.FILTER)
            // The tags 4 and 5 must not be used again.
            .add(20, QueueRequest.Rebind.class, TEXT, Binding.FORMAT.list(), Binding.FORMAT.list())
            .add(6, QueueRequest.Purge.class)
            .add(7, QueueRequest.Delete.class, FLAG, FLAG, QueueSettings.FORMAT.optional())
            .add(8, QueueRequest.Get.class)
            .add(9, QueueRequest.Flush.class)
            .versionedCodec();

    static final PeerService<RemoteRequest, QueueAnswer> REQUESTS = new PeerService<>(
            Peers.Service.QUEUE_REQUESTS,
            Codec.record(RemoteRequest.class, GROUP, I64, I64, REQUEST),
            Codec.record(
                    QueueAnswer.class,
                    TEXT.as(QueueAnswer.Result::valueOf, QueueAnswer.Result::name),
                    Codec.record(NamedQueues.Status.class, QueueDefinition.FORMAT, I32, I64, I32)
                            .optional()));

    /** A member on the calling gateway asks, see {@link GroupConnection#ask}. */
    record RemoteRequest(GroupName group, long member, long number, QueueRequest request) {}

    private GroupProtocol() {}

    /** The codecs are for the fields that only named queues need. */
    private static Union<GroupCall> calls(Codec<QueueName> queue, Codec<Boolean> flag, Codec<Long> time) {
        Codec<GroupCall.Entry> entry = entry(PeerCodecs.MESSAGE, queue, flag, time, Codec.implied(0));
        return new Union<GroupCall>("request")
                .add(1, GroupCall.Members.class, GROUP, I64, listOf(member(flag, Codec.implied(0))))
                .add(2, GroupCall.Leave.class, GROUP, I64, FLAG)
                .add(
                        3,
                        GroupCall.Answers.class,
                        GROUP,
                        listOf(Codec.record(GroupCall.Answer.class, I64, REASON, entry)))
                .add(4, GroupCall.Give.class, GROUP, I64, listOf(entry))
                .add(5, GroupCall.Dismiss.class, GROUP, I64)
                .add(6, GroupCall.Moves.class, GROUP, I64, KEPT, I64, FLAG)
                .add(7, GroupCall.Keeps.class, GROUP, I64, KEPT);
    }

    private static Codec<GroupCall.Member> member(Codec<Boolean> flag, Codec<Integer> priority) {
        return Codec.record(
                GroupCall.Member.class, I64, QOS, I32, FLAG, Codec.record(OrderBy.class, TEXT), FLAG, flag, priority);
    }

    private static Codec<GroupCall.Entry> entry(
            Codec<Message> message,
            Codec<QueueName> queue,
            Codec<Boolean> flag,
            Codec<Long> time,
            Codec<Integer> returns) {
        return Codec.record(
                GroupCall.Entry.class, I64, I32, QOS, TEXT, I64, I64, message.optional(), queue, flag, time, returns);
    }

    /** A call with priorities of consumers, counts of returns or users of messages has a tag of its own. */
    private static Codec<GroupCall> callsOfQueues() {
        Codec<QueueName> queue = TEXT.as(QueueName::new, QueueName::value);
        Codec<GroupCall> plain = calls(queue, FLAG, I64).codec();
        Codec<GroupCall> extended = extendedCalls(queue).codec();
        Codec<GroupCall> withUsers = extendedCalls(queue)
                .add(
                        10,
                        GroupCall.Give.class,
                        GROUP,
                        I64,
                        listOf(entry(PeerCodecs.MESSAGE_WITH_USER, queue, FLAG, I64, I32)))
                .codec();
        return Codec.of(
                (out, call) -> (hasUsers(call) ? withUsers : isExtended(call) ? extended : plain).write(out, call),
                withUsers::read);
    }

    private static Union<GroupCall> extendedCalls(Codec<QueueName> queue) {
        return calls(queue, FLAG, I64)
                .add(8, GroupCall.Members.class, GROUP, I64, listOf(member(FLAG, I32)))
                .add(9, GroupCall.Give.class, GROUP, I64, listOf(entry(PeerCodecs.MESSAGE, queue, FLAG, I64, I32)));
    }

    private static boolean hasUsers(GroupCall call) {
        return call instanceof GroupCall.Give give
                && give.entries().stream()
                        .anyMatch(
                                each -> each.message() != null && each.message().user() != null);
    }

    private static boolean isExtended(GroupCall call) {
        return call instanceof GroupCall.Members members
                ? members.members().stream().anyMatch(each -> each.priority() != 0)
                : call instanceof GroupCall.Give give && give.entries().stream().anyMatch(each -> each.returns() != 0);
    }
}
