// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Knows the id of the metadata partition: the first id that a member reported, until the process ends. Safe for any thread.
 * Owns up to three threads {@code mqtt-meta-group}, which send the requests.
 */
final class PartitionResolver implements AutoCloseable {

    private final PartitionAdminClient partitionAdmin;
    private final Consumer<List<String>> members;
    private final ExecutorService threads;

    private volatile @Nullable RaftGroupId id;

    /** @param members receives the addresses of the members, on any thread */
    PartitionResolver(PartitionAdminClient partitionAdmin, Consumer<List<String>> members, Host host) {

        this.partitionAdmin = partitionAdmin;
        this.members = members;
        this.threads = host.newPool("mqtt-meta-group", 3, Integer.MAX_VALUE);
    }

    /** Asks all members before the first write. Fails with category FATAL if they belong to different partitions. */
    void check(List<String> addresses) {
        Map<String, PartitionInfo> answers = partitionAdmin.askAll(addresses);
        Map<RaftGroupId, List<String>> partitions = answers.entrySet().stream()
                .collect(Collectors.groupingBy(
                        answer -> answer.getValue().id(), Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        if (partitions.size() > 1) {
            throw new GatewayException(
                    Category.FATAL,
                    "metaAddr names members of different groups: " + partitions.values()
                            + " (expected: members of one)");
        }
        answers.values().forEach(this::learn);
    }

    boolean isKnown() {
        return id != null;
    }

    /** Returns the partition id. If it is not known yet, asks the given member; fails if that cannot answer. */
    CompletionStage<RaftGroupId> idFrom(String address) {
        RaftGroupId known = id;
        if (known != null) {
            return CompletableFuture.completedStage(known);
        }
        try {
            return CompletableFuture.supplyAsync(() -> ask(address), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "closed", e));
        }
    }

    private RaftGroupId ask(String address) {
        try {
            PartitionInfo partitionInfo = partitionAdmin
                    .ask(address)
                    .orElseThrow(() -> new GatewayException(Category.RETRY, address + " belongs to no group yet"));
            return learn(partitionInfo);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private RaftGroupId learn(PartitionInfo partitionInfo) {
        RaftGroupId known;
        synchronized (this) {
            known = id == null ? partitionInfo.id() : id;
            id = known;
        }
        if (known.equals(partitionInfo.id()) && !partitionInfo.members().isEmpty()) {
            members.accept(partitionInfo.members());
        }
        return known;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
