// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;

/**
 * Shared by all readers of one shard during one assignment.
 *
 * @param ends asks a broker for the ends of the queues of a topic
 * @param owner runs tasks on the scheduler's thread
 * @param loops gives each reader its thread
 */
record ShardContext(
        Function<QueueAddress, ConsumeQueue> sources,
        BiFunction<Broker, String, CompletionStage<Map<Integer, Long>>> ends,
        Supplier<Collection<Broker>> brokers,
        ShardCheckpoints checkpoints,
        ShardAssignment assignment,
        Scheduler scheduler,
        Executor owner,
        Supplier<Executor> loops,
        BackendContext.PullTerms pullTerms,
        SharedReaders readers) {}
