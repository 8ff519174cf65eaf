// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.common.TopicFilterType;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.common.filter.ExpressionType;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.sysflag.PullSysFlag;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.header.CreateTopicRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetConsumeStatsRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetTopicConfigRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.GetTopicStatsInfoRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumeQueueRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.RecallMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SearchOffsetRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.apache.rocketmq.remoting.protocol.header.ViewMessageRequestHeader;
import org.apache.rocketmq.remoting.rpc.TopicRequestHeader;
import org.jspecify.annotations.Nullable;

/** Builds the headers of requests that more than one class sends. */
public final class RequestHeaders {

    /** Between the topics of {@link #consumeStats}. */
    public static final String TOPIC_SEPARATOR = ";";

    private static final String PRODUCER_GROUP = "GID_MQTT_SEND";

    private RequestHeaders() {}

    /** The properties of a message that only tests a broker. Gateways do not deliver it. */
    public static Map<String, String> trialProperties(String uniqueKey) {
        return new TreeMap<>(Map.of(MessageProperties.UNIQUE_KEY, uniqueKey, MessageProperties.GATEWAY, "1"));
    }

    /** @param queuesOfNewTopic for brokers that create missing topics by themselves */
    public static SendMessageRequestHeaderV2 send(
            String topic, int queueId, int queuesOfNewTopic, Map<String, String> properties, long nowMillis) {
        SendMessageRequestHeaderV2 header = new SendMessageRequestHeaderV2();
        header.setA(PRODUCER_GROUP);
        header.setB(topic);
        header.setC(TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC);
        header.setD(queuesOfNewTopic);
        header.setE(queueId);
        header.setF(0);
        header.setG(nowMillis);
        header.setH(0);
        // A broker reads an empty field as null, and would then compute another signature.
        header.setI(properties.isEmpty() ? null : MessageDecoder.messageProperties2String(properties));
        header.setJ(0);
        header.setK(false);
        header.setM(false);
        return header;
    }

    /** The messages are in the body, each with its own properties. */
    public static SendMessageRequestHeaderV2 sendBatch(
            String topic, int queueId, int queuesOfNewTopic, long nowMillis) {
        SendMessageRequestHeaderV2 header = send(topic, queueId, queuesOfNewTopic, Map.of(), nowMillis);
        header.setM(true);
        return header;
    }

    /** @param holdMillis how long the broker may wait for messages; 0 to answer at once */
    public static PullMessageRequestHeader pull(String topic, int queueId, long offset, int max, long holdMillis) {
        PullMessageRequestHeader header = new PullMessageRequestHeader();
        header.setConsumerGroup(
                AccessRights.CONSUMER_GROUP); // its prefix is that of a system group, which needs no subscription
        header.setTopic(topic);
        header.setQueueId(queueId);
        header.setQueueOffset(offset);
        header.setMaxMsgNums(max);
        header.setSysFlag(PullSysFlag.buildSysFlag(false, holdMillis > 0, true, false));
        header.setCommitOffset(0L);
        header.setSuspendTimeoutMillis(holdMillis);
        header.setSubscription("*");
        header.setSubVersion(0L);
        header.setExpressionType(ExpressionType.TAG);
        return header;
    }

    public static GetMaxOffsetRequestHeader maxOffset(String topic, int queueId) {
        GetMaxOffsetRequestHeader header = new GetMaxOffsetRequestHeader();
        header.setTopic(topic);
        header.setQueueId(queueId);
        return header;
    }

    public static GetConsumeStatsRequestHeader consumeStats(List<String> topics) {
        GetConsumeStatsRequestHeader header = new GetConsumeStatsRequestHeader();
        header.setConsumerGroup(AccessRights.CONSUMER_GROUP);
        header.setTopicList(String.join(TOPIC_SEPARATOR, topics));
        return header;
    }

    public static GetTopicStatsInfoRequestHeader topicStats(String topic) {
        GetTopicStatsInfoRequestHeader header = new GetTopicStatsInfoRequestHeader();
        header.setTopic(topic);
        return header;
    }

    public static CreateTopicRequestHeader createTopic(String topic, int queues) {
        CreateTopicRequestHeader header = new CreateTopicRequestHeader();
        header.setTopic(topic);
        header.setDefaultTopic(TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC);
        header.setReadQueueNums(queues);
        header.setWriteQueueNums(queues);
        header.setPerm(PermName.PERM_READ | PermName.PERM_WRITE);
        header.setTopicFilterType(TopicFilterType.SINGLE_TAG.name());
        header.setTopicSysFlag(0);
        header.setOrder(false);
        return header;
    }

    public static QueryConsumeQueueRequestHeader entries(String topic, int queueId, long offset, int max) {
        QueryConsumeQueueRequestHeader header = new QueryConsumeQueueRequestHeader();
        header.setTopic(topic);
        header.setQueueId(queueId);
        header.setIndex(offset);
        header.setCount(max);
        return header;
    }

    public static SearchOffsetRequestHeader offsetByTime(String topic, int queueId, long millis) {
        SearchOffsetRequestHeader header = new SearchOffsetRequestHeader();
        header.setTopic(topic);
        header.setQueueId(queueId);
        header.setTimestamp(millis);
        return header;
    }

    /** The topic or light queue that a request names; empty if it names none. */
    public static String topicOf(@Nullable CommandCustomHeader header) {
        String topic = header instanceof TopicRequestHeader named
                ? named.getTopic()
                : header instanceof ViewMessageRequestHeader view ? view.getTopic() : null;
        return topic == null ? "" : topic;
    }

    /** @param topic of the message, or a light queue that it names; empty if that is not known */
    public static ViewMessageRequestHeader messageAt(long commitLogOffset, String topic) {
        ViewMessageRequestHeader header = new ViewMessageRequestHeader();
        header.setTopic(topic.isEmpty() ? null : topic);
        header.setOffset(commitLogOffset);
        return header;
    }

    public static GetTopicConfigRequestHeader topicConfig(String topic) {
        GetTopicConfigRequestHeader header = new GetTopicConfigRequestHeader();
        header.setTopic(topic);
        return header;
    }

    public static RecallMessageRequestHeader emptyRecall(String topic) {
        RecallMessageRequestHeader header = new RecallMessageRequestHeader();
        header.setTopic(topic);
        header.setRecallHandle("-");
        return header;
    }
}
