// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;

/** A read request from another process to a member. The Raft library transports it as bytes. */
public sealed interface MemberRequest {

    Codec<Query> QUERY = Codec.BLOCK.as(MetaCodec.QUERY::decode, MetaCodec.QUERY::encode);

    Codec<MemberRequest> CODEC = new Union<MemberRequest>("member request")
            .add(1, RunQuery.class, QUERY)
            .add(2, PollRoutes.class, Codec.SMALL, QUERY)
            .add(3, AwaitRoutes.class, Codec.SMALL, Codec.NUMBER)
            .add(4, ConfirmLeader.class)
            .add(5, ProveSecret.class, Codec.BLOCK)
            .codec();

    /** Answers a query immediately. */
    record RunQuery(Query query) implements MemberRequest {}

    /** Answers as soon as the routes have changed, at the latest after {@code waitMillis}. */
    record PollRoutes(int waitMillis, Query.RouteChanges query) implements MemberRequest {}

    /** Answers true when all live nodes have the routes up to a revision, or false after {@code waitMillis}. */
    record AwaitRoutes(int waitMillis, long revision) implements MemberRequest {}

    /** Answers with the current term if this member leads, and fails otherwise. */
    record ConfirmLeader() implements MemberRequest {}

    /** Answers with a {@link SecretProof}. A member of 2.2.0 fails this request. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ProveSecret(byte[] challenge) implements MemberRequest {}
}
