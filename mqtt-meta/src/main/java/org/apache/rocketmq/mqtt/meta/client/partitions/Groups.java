// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.command.Homes;

/** The Raft groups of the metadata that this node has joined, by number. The cluster may not use all yet. See ADR 046. */
public record Groups(List<GroupClient> all) {

    public GroupClient root() {
        return all.get(Homes.ROOT);
    }

    public GroupClient get(int number) {
        return all.get(number);
    }

    public int size() {
        return all.size();
    }

    GroupClient of(Claim claim) {
        return ofEpoch(claim.epoch());
    }

    /** The root stands in for a group that this node lacks. It treats the claim as fenced. */
    GroupClient ofEpoch(long epoch) {
        int number = Homes.ofEpoch(epoch);
        return number < all.size() ? all.get(number) : root();
    }

    /** Starts an operation in each group at the same time. Fails if one of them fails. */
    public <T> CompletionStage<List<T>> inEach(Function<GroupClient, CompletionStage<T>> operation) {
        return Stages.results(all.stream().map(operation).toList());
    }

    /** The same in ascending order, in which rows move too. So a read cannot miss a row that moves meanwhile. */
    <T> CompletionStage<List<T>> inTurn(Function<GroupClient, CompletionStage<T>> operation) {
        CompletionStage<List<T>> results = CompletableFuture.completedStage(List.of());
        for (GroupClient group : all) {
            results = results.thenCompose(before -> operation
                    .apply(group)
                    .thenApply(own ->
                            Stream.concat(before.stream(), Stream.of(own)).toList()));
        }
        return results;
    }
}
