// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.remoting.protocol.RequestCode;

/** Requests that pass an answer to a producer which waits in RocketMQ's {@code request()}. */
public final class ReplyCalls {

    private static final int QUEUES_OF_REPLY_TOPIC = 1;

    private final BrokerConnections connections;

    ReplyCalls(BrokerConnections connections) {
        this.connections = connections;
    }

    /**
     * Sends an answer to the producer that its properties name.
     *
     * @return completes with an empty text if the producer has it, and else with the broker's reason; fails with RETRY
     *     if the broker does not answer
     */
    public CompletionStage<String> send(
            Broker broker, String replyTopic, Map<String, String> properties, byte[] body, long timeoutMillis) {
        return connections
                .sends
                .call(
                        broker.address(),
                        RequestCode.SEND_REPLY_MESSAGE_V2,
                        RequestHeaders.send(
                                replyTopic, 0, QUEUES_OF_REPLY_TOPIC, properties, connections.host.millis()),
                        body,
                        timeoutMillis)
                .thenApply(response -> AsyncRemotingClient.isSuccess(response)
                        ? ""
                        : "code " + response.getCode() + ", " + response.getRemark());
    }
}
