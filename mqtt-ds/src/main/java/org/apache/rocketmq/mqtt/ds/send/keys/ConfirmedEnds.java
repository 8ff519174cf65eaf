// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send.keys;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.BrokerProgress;

/**
 * With {@code allAckInSyncStateSet}, a master indexes a message only when its slaves have it, and reports how far the
 * index is behind that offset instead of the end of the log. So does one with {@code duplicationEnable}. This class asks
 * for the offset, or finds an earlier one with a marker. Callers share the request
 * that is open: an early answer only makes them wait longer. Any thread; one loop owns the requests.
 */
public final class ConfirmedEnds {

    private final Executor owner;
    private final BrokerCalls calls;
    private final Map<Broker, CompletableFuture<Long>> requests = new HashMap<>();

    public ConfirmedEnds(BrokerCalls calls, Executor owner) {
        this.owner = owner;
        this.calls = calls;
    }

    /** The commit-log offset up to which the broker may index messages, or an earlier one. */
    public CompletionStage<Long> ask(Broker broker) {
        if (broker.indexesAfterPlugIn() && broker.capabilities().hasLightQueues()) {
            return calls.markers().storeAndRead(broker);
        }
        return broker.capabilities().indexesAfterSlaves()
                ? Stages.start(() -> request(broker), owner)
                : CompletableFuture.completedStage(Long.MAX_VALUE);
    }

    private CompletionStage<Long> request(Broker broker) {
        return requests.compute(
                broker,
                (same, last) -> last == null || last.isDone()
                        ? calls.admin().confirmedEnd(broker).toCompletableFuture()
                        : last);
    }

    /** All messages before the result are indexed. {@code confirmedEnd} must be from before the progress was asked for. */
    public static long indexedTo(BrokerProgress progress, long confirmedEnd) {
        return progress.dispatchedTo() - Math.max(0, progress.end() - confirmedEnd);
    }
}
