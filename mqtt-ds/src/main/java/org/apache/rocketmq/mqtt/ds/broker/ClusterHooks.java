// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;

/**
 * What a {@link Cluster} asks the packages above it. The cluster calls no hook before its first request, so a hook may
 * use parts that are created after the cluster. Any thread calls the hooks.
 *
 * @param owners tells which tenant a stored message belongs to
 * @param repair corrects the answers to pulls from light queues
 * @param isRouted see {@link BrokerCalls#isRouted}
 * @param confirmBoundary see {@link BrokerCalls#withKnownBoundary}
 * @param savesFirstEntries see {@link Cluster#savesFirstEntries}
 * @param hasLongLogs see {@link Broker#hasLogPositions}
 */
public record ClusterHooks(
        NamespaceOwners owners,
        BrokerCalls.Repair repair,
        BiPredicate<String, TopicName> isRouted,
        Function<Broker, CompletionStage<Void>> confirmBoundary,
        TrialSends trials,
        BooleanSupplier savesFirstEntries,
        BooleanSupplier hasLongLogs) {

    /** For a cluster that is used without a data server. */
    static ClusterHooks none() {
        return new ClusterHooks(
                new NamespaceOwners(Set.of(), Tenants.none()),
                (queue, offset, pulled) -> CompletableFuture.completedStage(pulled),
                (storedIn, topic) -> false,
                broker -> CompletableFuture.completedStage(null),
                TrialSends.NONE,
                () -> false,
                () -> true);
    }
}
