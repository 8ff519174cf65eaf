// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;

/** Calls a single member in this process, whose applied entries are all acknowledged entries. Does not own it. */
record LocalTransport(MetaMember member) implements Transport {

    @Override
    public CompletionStage<Reply> write(byte[] entry) {
        return member.submit(entry);
    }

    @Override
    public CompletionStage<Answer> ask(Query query) {
        return member.askAsync(query);
    }

    @Override
    public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        return member.poll(query, waitMillis);
    }

    /** There is no other node, so the barrier is always reached. */
    @Override
    public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
        return CompletableFuture.completedStage(true);
    }

    @Override
    public void close() {}
}
