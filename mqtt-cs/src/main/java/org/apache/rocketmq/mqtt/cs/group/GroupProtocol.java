// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.common.internal.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.Codec.I32;
import static org.apache.rocketmq.mqtt.common.internal.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.PeerCodecs.QOS;
import static org.apache.rocketmq.mqtt.common.internal.PeerCodecs.TEXT;
import static org.apache.rocketmq.mqtt.common.internal.PeerCodecs.listOf;

import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.internal.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.PeerService;
import org.apache.rocketmq.mqtt.common.internal.Union;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;

/** The bytes of a {@link GroupCall} and its answer. Gateways of different releases exchange them during an upgrade. */
final class GroupProtocol {

    private static final Codec<GroupName> GROUP = Codec.record(GroupName.class, TEXT, PeerCodecs.FILTER);

    private static final Codec<GroupCall.Member> MEMBER =
            Codec.record(GroupCall.Member.class, I64, QOS, I32, FLAG, Codec.record(OrderBy.class, TEXT), FLAG);

    private static final Codec<GroupCall.Entry> ENTRY =
            Codec.record(GroupCall.Entry.class, I64, I32, QOS, TEXT, I64, I64, PeerCodecs.MESSAGE.optional());

    /** Null stands for a message that is done. */
    private static final Codec<Reason> REASON =
            Codec.numbered("reason", Arrays.asList(null, Reason.TOO_LARGE, Reason.SILENT, Reason.UNSENT));

    private static final Codec<GroupCall.Answer> ANSWER = Codec.record(GroupCall.Answer.class, I64, REASON, ENTRY);

    static final PeerService<GroupCall, GroupAnswer> SERVICE = new PeerService<>(
            Peers.Service.GROUPS,
            new Union<GroupCall>("request")
                    .add(1, GroupCall.Members.class, GROUP, I64, listOf(MEMBER))
                    .add(2, GroupCall.Leave.class, GROUP, I64, FLAG)
                    .add(3, GroupCall.Answers.class, GROUP, listOf(ANSWER))
                    .add(4, GroupCall.Give.class, GROUP, I64, listOf(ENTRY))
                    .codec(),
            Codec.numbered("answer", List.of(GroupAnswer.NO, GroupAnswer.YES, GroupAnswer.WAIT)));

    private GroupProtocol() {}
}
