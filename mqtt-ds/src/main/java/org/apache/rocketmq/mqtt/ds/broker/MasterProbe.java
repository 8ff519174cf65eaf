// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;

/** The masters of a cluster that answer. A master that only refuses to store counts as reached. No state; any thread. */
public record MasterProbe(Cluster cluster) implements BrokerProbe {

    @Override
    public List<String> unreached() {
        return cluster.expected().stream()
                .filter(broker -> !broker.answers())
                .map(Broker::name)
                .sorted()
                .toList();
    }

    @Override
    public Map<String, String> reached() {
        return cluster.answering().stream().collect(Collectors.toMap(Broker::name, Broker::address));
    }

    @Override
    public void ping() {
        cluster.answering().forEach(cluster.calls().connections::pingMaster);
    }

    @Override
    public void giveUpMessages(boolean isWanted) {
        cluster.calls().givesUpMessages = isWanted;
        if (isWanted) {
            // A message is sent on a quiet connection, shortly before the gateway steps back. The message cannot fail
            // while that connection is open, and the connection counts as dead only after two time-outs. Its duty, and
            // with it the end of the lease, would wait for these time-outs and for one more attempt.
            // (StepBackStoriesTest#anUnansweredSendDoesNotProlongAStepBack)
            cluster.expected().stream()
                    .filter(broker -> !broker.answers())
                    .forEach(broker -> cluster.calls().connections.sends.disconnect(broker.address()));
        }
    }

    @Override
    public CompletionStage<Boolean> answers(String address) {
        return cluster.calls().connections.ping(address).handle((answer, fault) -> fault == null);
    }
}
