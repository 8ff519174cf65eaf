// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;

/**
 * The connection to the metadata partition. Safe for any thread; apart from {@link #check}, no method blocks. Stages fail
 * with a {@link org.apache.rocketmq.mqtt.common.runtime.GatewayException}.
 */
public interface Transport extends AutoCloseable {

    /** Checks the members before the first request. Blocks for some seconds; fails if they belong to several partitions. */
    default void check() {}

    /** The known members, for operators; empty for a member in this process. */
    default String status() {
        return "";
    }

    /** The members in the last answer of the leader; empty for a member in this process. */
    default List<Answer.Member> members() {
        return List.of();
    }

    /** Empty for a member in this process. */
    default Optional<ClockComparison.Members> clocks() {
        return Optional.empty();
    }

    /** Asks each member that the leader names. */
    default CompletionStage<MemberFormats> formats() {
        return CompletableFuture.completedStage(MemberFormats.NO_OTHERS);
    }

    /** Appends an entry to the log, one at a time. If the stage fails, the entry may still be appended. */
    CompletionStage<Reply> write(byte[] entry);

    /** Answers a query. The answer includes every change that was acknowledged to any node before. */
    CompletionStage<Answer> ask(Query query);

    /** Returns route changes as soon as there are any, at the latest after {@code waitMillis}. */
    CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis);

    /** @return true when all live nodes have the routes up to a revision; false after {@code waitMillis} */
    CompletionStage<Boolean> barrier(long revision, int waitMillis);

    @Override
    void close();
}
