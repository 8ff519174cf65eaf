// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.OtherQueues;
import org.apache.rocketmq.mqtt.ds.fetch.SharedEntries;

/**
 * Shared by all queue readers of a node.
 *
 * @param refresh asks a broker where its commit log ends
 * @param feedReaches see {@link Feed#reach}
 * @param earlyEnds see {@link EarlyEnds#take}
 */
record QueueReaderContext(
        Executor pullLoop,
        Scheduler scheduler,
        long holdMillis,
        QueueWindow.Memory memory,
        QuietWindows quietWindows,
        LmqMeters meters,
        Function<Broker, CompletionStage<?>> refresh,
        BiFunction<Broker, Long, CompletionStage<Void>> feedReaches,
        BiFunction<QueueName, Broker, EarlyEnds.Question> earlyEnds,
        OtherQueues otherQueues,
        SharedEntries sharedEntries,
        Host host) {
    StepExecutor newOwner() {
        return new StepExecutor(pullLoop, scheduler);
    }
}
