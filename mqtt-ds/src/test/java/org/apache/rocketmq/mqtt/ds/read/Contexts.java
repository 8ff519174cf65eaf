// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.OtherQueues;
import org.apache.rocketmq.mqtt.ds.fetch.SharedEntries;

/** The context of readers on a gateway without peers. */
final class Contexts {

    private static final long HOLD_MILLIS = 5_000;

    private Contexts() {}

    /** Waits for the steps that the reader has got. Its owner runs them later if another thread is at work. */
    static void awaitSteps(SharedQueueReader reader) {
        assertThat(CompletableFuture.runAsync(() -> {}, reader.owner)).succeedsWithin(Duration.ofSeconds(20));
    }

    static QueueReaderContext of(
            BrokerCalls calls, Scheduler scheduler, LmqMeters meters, Function<Broker, CompletionStage<?>> refresh) {
        return of(calls, scheduler, meters, refresh, (queue, broker, position) -> {});
    }

    static QueueReaderContext of(
            BrokerCalls calls,
            Scheduler scheduler,
            LmqMeters meters,
            Function<Broker, CompletionStage<?>> refresh,
            OtherQueues others) {
        return of(calls, scheduler, meters, refresh, others, (broker, at) -> CompletableFuture.completedStage(null));
    }

    static QueueReaderContext of(
            BrokerCalls calls,
            Scheduler scheduler,
            LmqMeters meters,
            Function<Broker, CompletionStage<?>> refresh,
            OtherQueues others,
            BiFunction<Broker, Long, CompletionStage<Void>> feedReaches) {
        return new QueueReaderContext(
                calls.pullLoop(),
                scheduler,
                HOLD_MILLIS,
                new QueueWindow.Memory(MemoryBudget.ofGateway(0, new CountingMeters()), Host.system()),
                new QuietWindows(scheduler),
                meters,
                refresh,
                feedReaches,
                (queue, broker) -> EarlyEnds.NOT_ASKED,
                others,
                new SharedEntries(calls, others),
                Host.system());
    }
}
