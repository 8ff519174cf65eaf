// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/** Handles the messages of each queue one after another. */
public final class OrderedHandler implements BackendMessageHandler {

    private final String name;
    private final Step step;
    /** The last message of each queue; completes when it is handled. */
    private final Map<QueueAddress, CompletionStage<Void>> last = new ConcurrentHashMap<>();

    /** Handles a message, and retries until it succeeds. {@code again}: a node may have handled it before. */
    @FunctionalInterface
    interface Step {
        CompletionStage<Void> handle(MessageExt message, boolean again, ShardAssignment assignment);
    }

    OrderedHandler(String name, Step step) {
        this.name = name;
        this.step = step;
    }

    @Override
    public PullFilter filter() {
        return PullFilter.ALL;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean mergesQueues() {
        return false;
    }

    @Override
    public QueueHandler begin(Broker broker, ShardAssignment assignment) {
        return (stored, again) -> handle(stored, again, broker, assignment);
    }

    private CompletionStage<Void> handle(MessageExt stored, boolean again, Broker broker, ShardAssignment assignment) {
        QueueAddress queue = new QueueAddress(broker, stored.getTopic(), stored.getQueueId());
        CompletableFuture<Void> handled = new CompletableFuture<>();
        CompletionStage<Void> previous = last.put(queue, handled);
        (previous == null ? CompletableFuture.<Void>completedStage(null) : previous)
                .handle((done, fault) -> null) // it fails only if the assignment is over
                .thenCompose(done -> assignment.isActive()
                        ? step.handle(stored, again, assignment)
                        : CompletableFuture.failedStage(
                                new GatewayException(Category.RETRY, "another node handles the message")))
                .whenComplete((done, fault) -> {
                    last.remove(queue, handled);
                    Stages.complete(handled, fault);
                });
        return handled;
    }
}
