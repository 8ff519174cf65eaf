// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * Lets readers that wait at the same offset of a consume queue share one held pull. It ends those that
 * wait at the wrong server. Thread-safe.
 */
final class SharedPulls {
    private final Map<Pull, CompletableFuture<RemotingCommand>> held = new ConcurrentHashMap<>();

    record Pull(Replica server, long logGeneration, QueueAddress queue, PullFilter filter, long offset, int max) {
        boolean isOutdated() {
            Broker broker = queue.broker();
            return logGeneration != broker.logGeneration() || (!server.isMaster() && broker.answers());
        }
    }

    /** Each caller decodes the answer for itself, because handlers change the messages. */
    CompletionStage<RemotingCommand> join(Pull pull, Supplier<CompletionStage<RemotingCommand>> request) {
        CompletableFuture<RemotingCommand> own = new CompletableFuture<>();
        CompletableFuture<RemotingCommand> earlier = held.putIfAbsent(pull, own);
        if (earlier != null) {
            return earlier;
        }
        CompletionStage<?> _ = Stages.invoke(request).whenComplete((response, fault) -> {
            held.remove(pull, own);
            if (fault == null) {
                own.complete(response);
            } else {
                own.completeExceptionally(fault);
            }
        });
        return own;
    }

    /** Ends the pulls at a former master or at a slave. They would wait while the master has new messages. */
    void failOutdated() {
        for (Pull pull : held.keySet().stream().filter(Pull::isOutdated).toList()) {
            CompletableFuture<RemotingCommand> answer = held.remove(pull);
            if (answer != null) {
                answer.completeExceptionally(
                        new GatewayException(Category.RETRY, pull.queue() + " has another master or log generation"));
            }
        }
    }
}
