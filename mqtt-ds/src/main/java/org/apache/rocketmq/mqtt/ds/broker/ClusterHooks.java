// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
 * @param allCountNames see {@link EffectiveNameBudget}
 */
public record ClusterHooks(
        NamespaceOwners owners,
        BrokerCalls.Repair repair,
        BiPredicate<String, TopicName> isRouted,
        Function<Broker, CompletionStage<Void>> confirmBoundary,
        TrialSends trials,
        BooleanSupplier allCountNames) {}
