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

/** The partitions of the metadata that this node has joined, by number. The cluster may not use all yet. See ADR 046. */
public record Partitions(List<PartitionClient> all) {

    public PartitionClient root() {
        return all.get(Homes.ROOT);
    }

    public PartitionClient get(int number) {
        return all.get(number);
    }

    public int size() {
        return all.size();
    }

    PartitionClient of(Claim claim) {
        return ofEpoch(claim.epoch());
    }

    /** The root stands in for a partition that this node lacks. It treats the claim as fenced. */
    PartitionClient ofEpoch(long epoch) {
        int number = Homes.ofEpoch(epoch);
        return number < all.size() ? all.get(number) : root();
    }

    /** Starts an operation in each partition at the same time. Fails if one of them fails. */
    public <T> CompletionStage<List<T>> inEach(Function<PartitionClient, CompletionStage<T>> operation) {
        return Stages.results(all.stream().map(operation).toList());
    }

    /** The same in ascending order, in which rows move too. So a read cannot miss a row that moves meanwhile. */
    <T> CompletionStage<List<T>> inTurn(Function<PartitionClient, CompletionStage<T>> operation) {
        CompletionStage<List<T>> results = CompletableFuture.completedStage(List.of());
        for (PartitionClient partition : all) {
            results = results.thenCompose(before -> operation
                    .apply(partition)
                    .thenApply(own ->
                            Stream.concat(before.stream(), Stream.of(own)).toList()));
        }
        return results;
    }
}
