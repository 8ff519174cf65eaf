// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AccessDenial;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.broker.topology.Replica;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/**
 * Asks a server for the message at one log position. RocketMQ ignores the topic in that request up to 5.5.0, and refuses a
 * wrong one since 5.5.1. Later releases with access control also refuse a request without a topic. No state; any thread.
 *
 * @param topics each topic or light queue that can have the wanted message, the likeliest first
 * @param mayBeElsewhere whether the message can be in another topic, where it is not wanted
 */
record PositionRead(
        BrokerConnections connections,
        Broker broker,
        Replica server,
        long position,
        List<String> topics,
        boolean mayBeElsewhere) {

    /** The response with the message; empty if it is gone. */
    CompletionStage<Optional<RemotingCommand>> run() {
        if (broker.isOfLaterGeneration(position)) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.RETRY, broker + ": another node knows a later log generation"));
        }
        if (broker.isOfEarlierGeneration(position)) { // the log has other bytes there now
            return CompletableFuture.completedStage(Optional.empty());
        }
        return topics.isEmpty() ? ask("").thenApply(response -> result("", response)) : askFrom(0);
    }

    private CompletionStage<Optional<RemotingCommand>> askFrom(int index) {
        String topic = topics.get(index);
        return ask(topic).thenCompose(response -> {
            if (!AccessDenial.isOfOtherTopic(response)) {
                return CompletableFuture.completedStage(result(topic, response));
            }
            if (index + 1 < topics.size()) {
                return askFrom(index + 1);
            }
            return mayBeElsewhere ? CompletableFuture.completedStage(gone()) : afterOtherTopic(topic, response);
        });
    }

    /**
     * A failover can put another message in the place of the wanted one. Nothing else explains the refusal, so without a
     * failover the message is not given up, unless the broker shows what it has there.
     */
    private CompletionStage<Optional<RemotingCommand>> afterOtherTopic(String topic, RemotingCommand refusal) {
        return ask("").thenApply(response -> {
            if (response.getCode() != ResponseCode.NO_PERMISSION) {
                return result("", response);
            }
            if (broker.generationOf(position) > 0) {
                return gone();
            }
            throw unexpected(topic, refusal);
        });
    }

    private CompletionStage<RemotingCommand> ask(String topic) {
        return connections.read(
                server,
                broker,
                RequestCode.VIEW_MESSAGE_BY_ID,
                RequestHeaders.messageAt(broker.logOffsetOf(position), topic));
    }

    /** Only the text tells a missing message from a failure. A position in a lost log may cause any failure. */
    private Optional<RemotingCommand> result(String topic, RemotingCommand response) {
        if (AsyncRemotingClient.isSuccess(response)) {
            return Optional.of(response);
        }
        String remark = String.valueOf(response.getRemark());
        if (response.getCode() == ResponseCode.SYSTEM_ERROR
                && (remark.contains("can not find message")
                        || remark.contains("decode message by the offset failed")
                        || broker.isOfEarlierGeneration(position))) {
            return gone();
        }
        throw unexpected(topic, response);
    }

    private Optional<RemotingCommand> gone() {
        if (!server.isMaster()) { // it may still copy the message
            throw new GatewayException(Category.RETRY, what() + ": not at slave " + server.id());
        }
        return Optional.empty();
    }

    /** A caller that knows no topic has a fallback, so its refusal is no problem for operators. */
    private GatewayException unexpected(String topic, RemotingCommand response) {
        return topics.isEmpty()
                ? AsyncRemotingClient.refusal(what(), response)
                : BrokerConnections.refusal(broker, server, RequestCode.VIEW_MESSAGE_BY_ID, topic, what(), response);
    }

    private String what() {
        return "message at " + position + " on " + broker;
    }
}
