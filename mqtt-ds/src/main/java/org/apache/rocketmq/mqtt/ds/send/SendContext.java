// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.bucket.QueuePlacement;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.jspecify.annotations.Nullable;

/** Shared by all {@link OrderedSender}s. {@code replication} is null if messages are acknowledged without a slave. */
record SendContext(
        SendLoops loops,
        ParentTopics parents,
        TopicDirectory topics,
        BrokerCalls calls,
        BatchSender batches,
        DuplicateCheck duplicates,
        Supplier<Collection<Broker>> possible,
        Function<Broker, CompletionStage<Void>> checkLog,
        SendBarrier barrier,
        Scheduler scheduler,
        PauseDetector pauses,
        Nodes nodes,
        long sendTimeoutMillis,
        QueuePlacement placement,
        PropertyRules rules,
        BiFunction<Collection<QueueName>, Broker, Recipients> recipients,
        SendResultLog log,
        @Nullable ReplicationWaiter replication) {

    Layout layout() {
        return barrier.layout();
    }
}
