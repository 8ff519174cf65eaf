// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.jspecify.annotations.Nullable;

/** Asks a broker for an operator. If the broker is down, the failure names it in plain words. */
final class BrokerQuestion {

    private BrokerQuestion() {}

    static <T> CompletionStage<T> ask(Broker broker, Supplier<CompletionStage<T>> question) {
        if (!broker.isListed()) {
            return CompletableFuture.failedStage(noAnswer(broker, null));
        }
        return question.get().exceptionally(fault -> {
            GatewayException why = GatewayException.of(fault);
            throw why.isRemoteRefusal() ? why : noAnswer(broker, why);
        });
    }

    /** Asks the master, since the known mark may be before messages that other gateways have stored. */
    static CompletionStage<Long> logEnd(Cluster cluster, Broker broker) {
        if (!broker.hasMaster()) {
            return CompletableFuture.failedStage(noAnswer(broker, null));
        }
        long askedAtNanos = cluster.host().nanos();

        return cluster.commitLogs().refreshMark(broker).thenApply(done -> {
            long found = cluster.commitLogs().marksSince(askedAtNanos).at(broker.name());
            if (found == StartPoint.UNKNOWN) {
                throw noAnswer(broker, null);
            }
            return found;
        });
    }

    static GatewayException noAnswer(Broker broker, @Nullable Throwable cause) {
        String advice =
                broker.isListed() ? "" : ". If it was removed for good: mqttctl brokers forget " + broker.name();
        return new GatewayException(Category.RETRY, "broker " + broker.name() + " does not answer" + advice, cause);
    }
}
