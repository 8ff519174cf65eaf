// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.DeleteTopicRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.namesrv.DeleteTopicFromNamesrvRequestHeader;

/** Tests whether a broker allows and supports each request of a gateway. Fails with RETRY if it does not answer. */
public final class TrialCalls {

    private final AsyncRemotingClient client;

    TrialCalls(AsyncRemotingClient client) {
        this.client = client;
    }

    /** Succeeds if the broker has the topic. Requires the right GET. */
    public CompletionStage<TrialResult> findTopic(String address, String topic) {
        return result(
                client.call(address, RequestCode.GET_TOPIC_STATS_INFO, RequestHeaders.topicStats(topic)),
                AsyncRemotingClient::isSuccess);
    }

    /** Creates a topic with one queue. Requires the right CREATE; on RocketMQ 4.9 an administrator. */
    public CompletionStage<TrialResult> createTopic(String address, String topic) {
        return result(
                client.call(address, RequestCode.UPDATE_AND_CREATE_TOPIC, RequestHeaders.createTopic(topic, 1)),
                AsyncRemotingClient::isSuccess);
    }

    /** Stores a message in a topic and a light queue. Gateways do not deliver it. Requires the right PUB. */
    public CompletionStage<TrialResult> send(String address, String topic, String lightQueue, byte[] body) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(MessageProperties.UNIQUE_KEY, MessageClientIDSetter.createUniqID());
        properties.put(MessageProperties.GATEWAY, "1");
        properties.put(MessageProperties.DISPATCH_LIST, lightQueue);
        CommandCustomHeader header = RequestHeaders.send(topic, 0, 1, properties);
        return result(
                client.call(address, RequestCode.SEND_MESSAGE_V2, header, body, AsyncRemotingClient.TIMEOUT_MILLIS),
                response ->
                        SendResult.of(response.getCode(), response.getRemark()).stored() == IsStored.YES);
    }

    /** Whether the first message of a queue has this body. Requires SUB for it and {@code AccessRights.GROUP}. */
    public CompletionStage<TrialResult> read(String address, String queue, byte[] expected, long holdMillis) {
        CommandCustomHeader header = RequestHeaders.pull(queue, 0, PullFilter.ALL, 0, 1, holdMillis);
        long timeoutMillis = holdMillis + BrokerCalls.HELD_PULL_GRACE_MILLIS;
        return result(
                client.call(address, RequestCode.PULL_MESSAGE, header, null, timeoutMillis),
                response -> contains(response, expected));
    }

    /** Deletes a topic or a light queue. Requires the right DELETE; on RocketMQ 4.9 an administrator. */
    public CompletionStage<TrialResult> delete(String address, String topic) {
        DeleteTopicRequestHeader header = new DeleteTopicRequestHeader();
        header.setTopic(topic);
        return result(client.call(address, RequestCode.DELETE_TOPIC_IN_BROKER, header), TrialCalls::isDeleted);
    }

    /** Without {@code timerWheelEnable}, RocketMQ 5.5 deletes the topic but fails, before Java 14 without a text. */
    static boolean isDeleted(RemotingCommand response) {
        String remark = response.getRemark();
        return AsyncRemotingClient.isSuccess(response)
                || (response.getCode() == ResponseCode.SYSTEM_ERROR
                        && (remark == null || remark.isEmpty() || remark.contains("getTimerMessageStore()")));
    }

    /** Removes a topic from a name server after it was deleted from the brokers. */
    public CompletionStage<TrialResult> forget(String nameServer, String topic) {
        DeleteTopicFromNamesrvRequestHeader header = new DeleteTopicFromNamesrvRequestHeader();
        header.setTopic(topic);
        return result(
                client.call(nameServer, RequestCode.DELETE_TOPIC_IN_NAMESRV, header), AsyncRemotingClient::isSuccess);
    }

    private static CompletionStage<TrialResult> result(
            CompletionStage<RemotingCommand> answer, Predicate<RemotingCommand> isDone) {
        return answer.thenApply(response -> {
            if (isDone.test(response)) {
                return TrialResult.done();
            }
            String error = "code " + response.getCode() + ", " + withoutClasses(String.valueOf(response.getRemark()));
            return new TrialResult(
                    AccessDenial.isIn(response) ? TrialResult.Result.FORBIDDEN : TrialResult.Result.FAILED, error);
        });
    }

    /** Removes the class name before, and the source line after, the message of an exception in a broker. */
    private static String withoutClasses(String remark) {
        return remark.replaceFirst(", org\\.apache\\.[^ ]+\\(\\w+\\.java:\\d+\\)$", "")
                .replaceFirst("^[a-z.]+\\.(?=[A-Z]\\w+: )", "");
    }

    private static boolean contains(RemotingCommand response, byte[] expected) {
        return response.getCode() == ResponseCode.SUCCESS
                && EncodedMessages.in(response.getBody()).stream()
                        .anyMatch(message -> Arrays.equals(message.getBody(), expected));
    }
}
