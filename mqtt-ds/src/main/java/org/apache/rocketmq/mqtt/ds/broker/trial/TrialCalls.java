// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.trial;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AccessDenial;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestHeaders;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.DeleteTopicRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.apache.rocketmq.remoting.protocol.header.namesrv.DeleteTopicFromNamesrvRequestHeader;

/** Tests whether a broker allows and supports each request of a gateway. Fails with RETRY if it does not answer. */
public final class TrialCalls {

    /** Access control sees a request for this queue, and then the broker refuses it: services notice nothing. */
    private static final int NO_QUEUE = Integer.MAX_VALUE;

    private final AsyncRemotingClient client;

    TrialCalls(AsyncRemotingClient client) {
        this.client = client;
    }

    /** For the names of the topic and the queue of one trial. */
    public String newId() {
        return client.host().newUuid().toString().substring(0, 8);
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

    /** Messages that are not stored yet. */
    public TrialMessages messages(String address, String topic, String lightQueue) {
        return new TrialMessages(client, address, topic, lightQueue);
    }

    public CompletionStage<TrialResult> runtimeInfo(String address) {
        return result(client.call(address, RequestCode.GET_BROKER_RUNTIME_INFO, null), AsyncRemotingClient::isSuccess);
    }

    public CompletionStage<TrialResult> replicationStatus(String address) {
        return allowed(client.call(address, RequestCode.GET_BROKER_HA_STATUS, null));
    }

    public CompletionStage<TrialResult> epochs(String address) {
        return allowed(client.call(address, RequestCode.GET_BROKER_EPOCH_CACHE, null));
    }

    public CompletionStage<TrialResult> lightQueueCount(String address) {
        return allowed(client.call(address, RequestCode.GET_BROKER_LITE_INFO, null));
    }

    public CompletionStage<TrialResult> topicType(String address, String topic) {
        return allowed(client.call(address, RequestCode.GET_TOPIC_CONFIG, RequestHeaders.topicConfig(topic)));
    }

    public CompletionStage<TrialResult> recall(String address, String topic) {
        return allowed(client.call(address, RequestCode.RECALL_MESSAGE, RequestHeaders.emptyRecall(topic)));
    }

    public CompletionStage<TrialResult> mayRead(String address, String topic) {
        return allowed(client.call(address, RequestCode.PULL_MESSAGE, RequestHeaders.pull(topic, NO_QUEUE, 0, 1, 0)));
    }

    public CompletionStage<TrialResult> maySend(String address, String topic) {
        return sendToNoQueue(address, RequestCode.SEND_MESSAGE_V2, topic);
    }

    public CompletionStage<TrialResult> mayReply(String address, String replyTopic) {
        return sendToNoQueue(address, RequestCode.SEND_REPLY_MESSAGE_V2, replyTopic);
    }

    private CompletionStage<TrialResult> sendToNoQueue(String address, int code, String topic) {
        SendMessageRequestHeaderV2 header = RequestHeaders.send(
                topic,
                NO_QUEUE,
                1,
                Map.of(MessageProperties.GATEWAY, "1"),
                client.host().millis());
        header.setC(topic); // without a model, the broker does not create a missing topic
        return allowed(client.call(address, code, header, new byte[1], AsyncRemotingClient.TIMEOUT_MILLIS));
    }

    /** Any answer but that of access control is right: the request cannot succeed, or not at each kind of broker. */
    static CompletionStage<TrialResult> allowed(CompletionStage<RemotingCommand> answer) {
        return result(answer, response -> !AccessDenial.isIn(response));
    }

    /** Deletes a topic or a light queue. Requires the right DELETE; on RocketMQ 4.9 an administrator. */
    public CompletionStage<TrialResult> delete(String address, String topic) {
        DeleteTopicRequestHeader header = new DeleteTopicRequestHeader();
        header.setTopic(topic);
        return result(client.call(address, RequestCode.DELETE_TOPIC_IN_BROKER, header), TrialCalls::isDeleted);
    }

    /** Without {@code timerWheelEnable}, RocketMQ 5.5 deletes the topic but fails, before Java 14 without a text. */
    public static boolean isDeleted(RemotingCommand response) {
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

    static CompletionStage<TrialResult> result(
            CompletionStage<RemotingCommand> answer, Predicate<RemotingCommand> isDone) {
        return answer.thenApply(response -> {
            if (response.getCode() == ResponseCode.SYSTEM_BUSY) { // access control may not have seen the request
                throw AsyncRemotingClient.refusal("the broker is busy", response);
            }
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
}
