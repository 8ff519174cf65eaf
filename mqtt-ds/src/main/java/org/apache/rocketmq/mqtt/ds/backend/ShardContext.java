// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;

/** Shared by all readers of one shard during one assignment. {@code owner} runs tasks on the scheduler's thread. */
record ShardContext(
        Function<QueueAddress, ConsumeQueue> sources,
        ShardCheckpoints checkpoints,
        ShardAssignment assignment,
        Scheduler scheduler,
        Executor owner,
        BackendContext.PullTerms pullTerms) {}
