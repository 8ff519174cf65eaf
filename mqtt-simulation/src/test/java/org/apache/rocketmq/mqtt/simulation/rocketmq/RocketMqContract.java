// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.bodies;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.messages;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.pull;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.request;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.send;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.admin.ConsumeStats;
import org.apache.rocketmq.remoting.protocol.admin.TopicStatsTable;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.GetBrokerLiteInfoResponseBody;
import org.apache.rocketmq.remoting.protocol.body.HARuntimeInfo;
import org.apache.rocketmq.remoting.protocol.body.KVTable;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.apache.rocketmq.remoting.protocol.statictopic.TopicConfigAndQueueMapping;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * What RocketMQ and its model answer to each request of the gateway, with a master and an asynchronous slave. {@link FailoverContract}
 * covers a controller. For synchronous slaves and other faults, the model follows RocketMQ's source.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RocketMqContract {
    private static final String KEY = "UNIQ_KEY";
    private static final String LIGHT_QUEUES = "INNER_MULTI_DISPATCH";

    final BrokerSetup setup;

    private Servers servers;
    private String topic;
    private String light;

    RocketMqContract(Flavour flavour, boolean rocksDb) {
        setup = new BrokerSetup(flavour, Replication.ASYNC_SLAVE, false, true, rocksDb);
    }

    abstract Servers start(Path folder) throws IOException;

    @BeforeAll
    void startServers(@TempDir Path folder) throws IOException {
        servers = start(folder);
    }

    @AfterAll
    void stopServers() {
        if (servers != null) {
            servers.close();
        }
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        light = "%LMQ%" + topic;
        succeeded(ask(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                "topic",
                topic,
                "defaultTopic",
                "TBW102",
                "readQueueNums",
                2,
                "writeQueueNums",
                2,
                "perm",
                6,
                "topicFilterType",
                "SINGLE_TAG",
                "order",
                false));
    }

    @Test
    void nameServerLearnsOfBrokersAndTopics() {
        TopicRouteData route = body(awaitRoute(), TopicRouteData.class);
        assertThat(route.getQueueDatas())
                .map(each -> List.<Object>of(
                        each.getBrokerName(), each.getReadQueueNums(), each.getWriteQueueNums(), each.getPerm()))
                .containsExactly(List.of(Servers.BROKER, 2, 2, 6));
        assertThat(route.getBrokerDatas().get(0).getBrokerAddrs())
                .containsEntry(
                        0L,
                        servers.master().getAddress().getHostAddress() + ":"
                                + servers.master().getPort());
        ClusterInfo cluster = body(askNames(RequestCode.GET_BROKER_CLUSTER_INFO), ClusterInfo.class);
        assertThat(cluster.getClusterAddrTable()).isEqualTo(Map.of(RocketMq.CLUSTER, Set.of(Servers.BROKER)));
        assertThat(cluster.getBrokerAddrTable()).containsOnlyKeys(Servers.BROKER);
        for (int code : List.of(RequestCode.GET_TOPICS_BY_CLUSTER, RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER)) {
            assertThat(body(askNames(code, "cluster", RocketMq.CLUSTER), TopicList.class)
                            .getTopicList())
                    .contains(topic, MixAll.getReplyTopic(RocketMq.CLUSTER));
        }
        has(ask(RequestCode.GET_BROKER_CLUSTER_INFO), ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
    }

    @Test
    void deletedTopicIsUnknown() {
        awaitRoute();
        succeeded(ask(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", topic));
        servers.awaitUntil(
                () -> { // a registration may be under way
                    succeeded(askNames(RequestCode.DELETE_TOPIC_IN_NAMESRV, "topic", topic));
                    return route().getCode() == ResponseCode.TOPIC_NOT_EXIST;
                });
        has(ask(send(topic, 0, "a", Map.of(KEY, "a"))), ResponseCode.TOPIC_NOT_EXIST);
        has(ask(pull(topic, 0, 0)), ResponseCode.TOPIC_NOT_EXIST);
        has(ask(RequestCode.GET_TOPIC_STATS_INFO, "topic", topic), ResponseCode.TOPIC_NOT_EXIST);
        has(ask(RequestCode.GET_TOPIC_CONFIG, "topic", topic), sinceV5(ResponseCode.TOPIC_NOT_EXIST));
    }

    @Test
    void tellsTheEndsOfSeveralLightQueuesSinceVersion5() {
        var _ = store("a");

        RemotingCommand answer = ask(
                RequestCode.GET_CONSUME_STATS,
                "consumerGroup",
                "CID_RMQ_SYS_MQTT_PULL",
                "topicList",
                light + ";" + light + "none");

        Map<String, Long> ends = new HashMap<>();
        body(answer, ConsumeStats.class)
                .getOffsetTable()
                .forEach((queue, offsets) -> ends.put(queue.getTopic(), offsets.getBrokerOffset()));
        assertThat(ends).isEqualTo(setup.isV5() ? Map.of(light, 1L, light + "none", 0L) : Map.of());
    }

    @Test
    void sendTellsOffsetsAndAddsProperties() {
        MessageExt first = store("a");
        RemotingCommand answer = succeeded(
                ask(send(topic, 0, "b", Map.of(KEY, "b", "WAIT", "true", LIGHT_QUEUES, light + "," + light + 2))));
        awaitEnd(light + 2, 1);
        MessageExt second = messages(ask(pull(light + 2, 0, 0))).get(0);

        assertThat(number(answer, "queueOffset"))
                .isEqualTo(second.getQueueOffset())
                .isEqualTo(1);
        assertThat(logOffsets(answer)).containsExactly(second.getCommitLogOffset());
        assertThat(second.getCommitLogOffset()).isEqualTo(first.getCommitLogOffset() + first.getStoreSize());
        assertThat(second.getTopic()).isEqualTo(topic);
        assertThat(second.getBodyCRC()).isEqualTo(UtilAll.crc32(second.getBody()));
        Map<String, String> expected = new HashMap<>(Map.of(
                KEY,
                "b",
                LIGHT_QUEUES,
                light + "," + light + 2,
                "INNER_MULTI_QUEUE_OFFSET",
                "1,0",
                "CLUSTER",
                RocketMq.CLUSTER));
        if (setup.isV5()) {
            expected.putAll(Map.of("MSG_REGION", "DefaultRegion", "TRACE_ON", "true", "WAIT", "true"));
        }
        assertThat(second.getProperties()).isEqualTo(expected);
    }

    @Test
    void lightQueueTakesMessagesAsATopic() {
        assertThat(number(succeeded(ask(send(light, 0, "a", Map.of(KEY, "a")))), "queueOffset"))
                .isZero();
        awaitEnd(light, 1);
        assertThat(bodies(ask(pull(light, 0, 0)))).containsExactly("a");
    }

    @Test
    void batchIsStoredInOrderWithoutLightQueuesAndPulledInParts() {
        List<Message> batch = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Message message = new Message(topic, new byte[] {(byte) i});
            MessageAccessor.setProperties(message, Map.of(KEY, "key" + i, LIGHT_QUEUES, light));
            batch.add(message);
        }
        RemotingCommand request = send(topic, 0, "", Map.of());
        request.setCode(RequestCode.SEND_BATCH_MESSAGE);
        request.addExtField("m", "true");
        request.setBody(MessageDecoder.encodeMessages(batch));
        RemotingCommand answer = succeeded(ask(request));
        awaitEnd(topic, 40);

        List<MessageExt> stored = messages(pulled(ask(pull(topic, 0, 0)), ResponseCode.SUCCESS, 32, 40));
        assertThat(number(answer, "queueOffset")).isZero();
        assertThat(stored)
                .map(MessageExt::getCommitLogOffset)
                .isEqualTo(logOffsets(answer).subList(0, 32));
        Map<String, String> expected = new HashMap<>(batch.get(7).getProperties());
        if (!setup.isV5()) {
            expected.put("CLUSTER", RocketMq.CLUSTER);
        }
        assertThat(stored.get(7).getProperties()).isEqualTo(expected);
        assertThat(end(light)).isZero();
    }

    @Test
    void pullOfLargeMessagesReturnsFewer() {
        for (String key : List.of("a", "b", "c")) {
            succeeded(ask(send(topic, 0, key.repeat(100_000), Map.of(KEY, key))));
        }
        awaitEnd(topic, 3);
        pulled(ask(pull(topic, 0, 0)), ResponseCode.SUCCESS, 2, 3);
    }

    @Test
    void refusesUnknownQueuesAndTooLargeMessages() {
        int invalid = setup.isV5() ? ResponseCode.INVALID_PARAMETER : ResponseCode.SYSTEM_ERROR;
        assertThat(has(ask(send(topic, 2, "a", Map.of(KEY, "a"))), invalid).getRemark())
                .startsWith("request queueId[");
        RemotingCommand pull = pull(topic, 0, 0);
        pull.addExtField("queueId", "2");
        has(ask(pull), invalid);
        has(
                ask(send(topic, 0, "a".repeat(BrokerSetup.LARGEST_MESSAGE + 1), Map.of(KEY, "a"))),
                ResponseCode.MESSAGE_ILLEGAL);
        has(ask(send(topic, 0, "a", Map.of(KEY, "a".repeat(Short.MAX_VALUE)))), ResponseCode.MESSAGE_ILLEGAL);
    }

    @Test
    void pullTellsWhereTheQueueEnds() {
        pulled(ask(pull(light, 0, 0)), ResponseCode.PULL_NOT_FOUND, 0, 0);
        pulled(ask(pull(light, 7, 0)), ResponseCode.PULL_OFFSET_MOVED, 0, 0);
        store("a");
        pulled(ask(pull(light, 0, 0)), ResponseCode.SUCCESS, 1, 1);
        pulled(ask(pull(light, 1, 0)), ResponseCode.PULL_NOT_FOUND, 1, 1);
        pulled(ask(pull(light, 7, 600_000)), ResponseCode.PULL_OFFSET_MOVED, 1, 1);
    }

    @Test
    void heldPullEndsWithAMessageOrItsTime() {
        CompletableFuture<RemotingCommand> held = servers.begin(servers.master(), pull(light, 0, 600_000));
        pulled(ask(pull(topic, 0, 1)), ResponseCode.PULL_NOT_FOUND, 0, 0);
        assertThat(held).isNotDone();
        store("a");
        assertThat(bodies(servers.await(held))).containsExactly("a");
    }

    @Test
    void pullFiltersByProperty() {
        List.of("a", "b", "c").forEach(this::store);
        assertThat(bodies(pulled(select("x IS NULL AND UNIQ_KEY IN ('b', 'd')"), ResponseCode.SUCCESS, 3, 3)))
                .containsExactly("b");
        pulled(select("x <> UNIQ_KEY AND x IS NOT NULL"), ResponseCode.PULL_RETRY_IMMEDIATELY, 3, 3);
    }

    @Test
    void listsEntriesOfAQueue() {
        store("a");
        MessageExt second = store("b");
        store("c");
        QueryConsumeQueueResponseBody body = body(entries(1), QueryConsumeQueueResponseBody.class);
        assertThat(body.getMaxQueueIndex()).isEqualTo(3);
        assertThat(body.getQueueData())
                .map(ConsumeQueueData::getPhysicOffset)
                .containsExactly(second.getCommitLogOffset());
        assertThat(succeeded(entries(3)).getBody()).isNull();
    }

    @Test
    void readingCreatesAQueue() {
        int missing = setup.rocksDb() ? ResponseCode.SUCCESS : ResponseCode.SYSTEM_ERROR;
        assertThat(has(entries(0), missing).getRemark()).contains("is not exist");
        assertThat(end(light)).isZero();
        has(entries(0), setup.isV5() ? missing : ResponseCode.SUCCESS);
        ask(pull(light, 0, 0));
        assertThat(succeeded(entries(0)).getBody()).isNull();
    }

    @Test
    void findsOffsetsByTime() {
        assertThat(offsetAt(1)).isZero();
        long first = store("a").getStoreTimestamp();
        MessageExt later = store("b");
        while (later.getStoreTimestamp() == first) {
            later = store("b");
        }
        assertThat(offsetAt(first - 1_000)).isZero();
        assertThat(offsetAt(later.getStoreTimestamp())).isEqualTo(later.getQueueOffset());
        assertThat(offsetAt(later.getStoreTimestamp() + 1_000))
                .isEqualTo(later.getQueueOffset() + (setup.isV5() ? 1 : 0));
    }

    @Test
    void findsMessagesByLogOffset() {
        MessageExt stored = store("a");
        assertThat(bodies(ask(RequestCode.VIEW_MESSAGE_BY_ID, "offset", stored.getCommitLogOffset())))
                .containsExactly("a");
        RemotingCommand behind =
                ask(RequestCode.VIEW_MESSAGE_BY_ID, "offset", stored.getCommitLogOffset() + stored.getStoreSize());
        assertThat(has(behind, ResponseCode.SYSTEM_ERROR).getRemark()).contains("can not find message");
    }

    @Test
    void comparesTheTopicOfAReadByLogOffsetInNewReleases() {
        long offset = store("a").getCommitLogOffset();
        for (String own : List.of(topic, light)) {
            assertThat(bodies(ask(RequestCode.VIEW_MESSAGE_BY_ID, "offset", offset, "topic", own)))
                    .containsExactly("a");
        }
        for (String other : List.of(topic + "x", light + "x")) {
            RemotingCommand answer = ask(RequestCode.VIEW_MESSAGE_BY_ID, "offset", offset, "topic", other);
            if (setup.flavour().isAtLeast(Flavour.V5_5_1)) {
                assertThat(has(answer, ResponseCode.NO_PERMISSION).getRemark())
                        .isEqualTo("The topic does not match the message");
            } else {
                assertThat(bodies(answer)).containsExactly("a");
            }
        }
    }

    @Test
    void findsMessagesByKeyAndTellsTheEndOfTheIndex() {
        store("a");
        MessageExt last = store("b");
        servers.awaitUntil(
                () -> bodies(withKey("both", MessageConst.INDEX_KEY_TYPE)).equals(List.of("a", "b")));
        RemotingCommand found = withKey("a", MessageConst.INDEX_UNIQUE_TYPE);
        assertThat(bodies(found)).containsExactly("a");
        assertThat(number(found, "indexLastUpdatePhyoffset")).isEqualTo(last.getCommitLogOffset());
        has(withKey("c", MessageConst.INDEX_UNIQUE_TYPE), ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void describesATopic() {
        MessageExt stored = store("a");
        assertThat(body(ask(RequestCode.GET_TOPIC_STATS_INFO, "topic", topic), TopicStatsTable.class)
                        .getOffsetTable())
                .hasSize(2)
                .hasEntrySatisfying(
                        new MessageQueue(topic, Servers.BROKER, 0),
                        queue -> assertThat(List.of(
                                        queue.getMinOffset(), queue.getMaxOffset(), queue.getLastUpdateTimestamp()))
                                .containsExactly(0L, 1L, stored.getStoreTimestamp()));
        RemotingCommand config = has(ask(RequestCode.GET_TOPIC_CONFIG, "topic", topic), sinceV5(ResponseCode.SUCCESS));
        if (setup.isV5()) {
            assertThat(body(config, TopicConfigAndQueueMapping.class).getWriteQueueNums())
                    .isEqualTo(2);
        }
    }

    @Test
    void reportsItsSettings() {
        Map<String, String> expected = BrokerFacts.configuration(setup.configuration(Servers.BROKER, 0, 6));
        expected.remove("osPageCacheBusyTimeOutMills"); // real brokers get more time for slow hosts
        assertThat(BrokerFacts.configuration(
                        new String(ask(RequestCode.GET_BROKER_CONFIG).getBody(), StandardCharsets.UTF_8)))
                .containsAllEntriesOf(expected);
    }

    @Test
    void reportsItsProgress() {
        MessageExt stored = store("a");
        String end = Long.toString(stored.getCommitLogOffset() + stored.getStoreSize());
        servers.awaitUntil(() -> "0".equals(runtimeInfo().get("dispatchBehindBytes")));
        Map<String, String> info = runtimeInfo();
        assertThat(info)
                .containsAllEntriesOf(Map.of(
                        "brokerVersionDesc",
                        setup.flavour().version,
                        "commitLogMinOffset",
                        "0",
                        "commitLogMaxOffset",
                        end,
                        "putMessageSizeTotal",
                        end,
                        "sendThreadPoolQueueSize",
                        "0",
                        "sendThreadPoolQueueHeadWaitTimeMills",
                        "0",
                        "pageCacheLockTimeMills",
                        "0"));
        assertThat(info.get("runtime")).matches("\\[ 0 days, 0 hours, \\d+ minutes, \\d+ seconds ]");
        assertThat(Long.parseLong(info.get("bootTimestamp"))).isBetween(1L, stored.getStoreTimestamp());
    }

    @Test
    void countsLightQueuesSinceV5() {
        RemotingCommand before = has(ask(RequestCode.GET_BROKER_LITE_INFO), sinceV5(ResponseCode.SUCCESS));
        if (setup.isV5()) {
            store("a");
            GetBrokerLiteInfoResponseBody after =
                    body(ask(RequestCode.GET_BROKER_LITE_INFO), GetBrokerLiteInfoResponseBody.class);
            assertThat(after.getCurrentLmqNum())
                    .isEqualTo(body(before, GetBrokerLiteInfoResponseBody.class).getCurrentLmqNum() + 1);
            assertThat(after.getMaxLmqNum()).isEqualTo(BrokerSetup.MOST_LIGHT_QUEUES);
        }
    }

    @Test
    void reportsReplicationSinceV5() {
        has(ask(RequestCode.GET_BROKER_EPOCH_CACHE), sinceV5(ResponseCode.SYSTEM_ERROR));
        has(ask(RequestCode.GET_BROKER_HA_STATUS), sinceV5(ResponseCode.SUCCESS));
        if (setup.isV5()) {
            MessageExt stored = store("a");
            long end = stored.getCommitLogOffset() + stored.getStoreSize();
            assertThat(replication(servers.master()).getMasterCommitLogMaxOffset())
                    .isEqualTo(end);
            servers.awaitUntil(() -> replication(servers.master()).getHaConnectionInfo().stream()
                    .anyMatch(slave -> slave.isInSync() && slave.getSlaveAckOffset() == end));
            assertThat(replication(servers.master()).getInSyncSlaveNums()).isOne();
            assertThat(replication(servers.slave()).getMasterCommitLogMaxOffset())
                    .isZero();
        }
    }

    @Test
    void slaveServesPullsAndRefusesSends() {
        store("a");
        servers.awaitUntil(
                () -> bodies(servers.call(servers.slave(), pull(light, 0, 0))).equals(List.of("a")));
        pulled(servers.call(servers.slave(), pull(light, 1, 0)), ResponseCode.PULL_NOT_FOUND, 1, 1);
        pulled(servers.call(servers.slave(), pull(light, 7, 0)), ResponseCode.PULL_RETRY_IMMEDIATELY, 7, 1);
        has(
                servers.call(servers.slave(), send(light, 0, "b", Map.of(KEY, "b"))),
                setup.isV5() ? ResponseCode.SYSTEM_BUSY : ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void refusesAnEmptyRecallAndAReplyWithoutProducer() {
        has(ask(RequestCode.RECALL_MESSAGE, "topic", topic, "recallHandle", "-"), sinceV5(ResponseCode.NO_PERMISSION));
        RemotingCommand reply =
                send(MixAll.getReplyTopic(RocketMq.CLUSTER), 0, "a", Map.of(KEY, "a", "REPLY_TO_CLIENT", "absent"));
        reply.setCode(RequestCode.SEND_REPLY_MESSAGE_V2);
        assertThat(has(ask(reply), ResponseCode.SYSTEM_ERROR).getRemark()).startsWith("push reply message fail");
    }

    /** Stores a message in the topic and the light queue, and reads it back. */
    private MessageExt store(String key) {
        long offset = number(
                succeeded(ask(send(topic, 0, key, Map.of(KEY, key, "KEYS", "both", LIGHT_QUEUES, light)))),
                "queueOffset");
        awaitEnd(topic, offset + 1);
        awaitEnd(light, offset + 1);
        return messages(ask(pull(topic, offset, 0))).get(0);
    }

    private void awaitEnd(String queue, long end) {
        servers.awaitUntil(() -> end(queue) == end);
    }

    private long end(String queue) {
        return number(succeeded(ask(RequestCode.GET_MAX_OFFSET, "topic", queue, "queueId", 0)), "offset");
    }

    private long offsetAt(long millis) {
        return number(
                succeeded(
                        ask(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, "topic", topic, "queueId", 0, "timestamp", millis)),
                "offset");
    }

    private RemotingCommand entries(long first) {
        return ask(RequestCode.QUERY_CONSUME_QUEUE, "topic", light, "queueId", 0, "index", first, "count", 1);
    }

    private RemotingCommand withKey(String key, String type) {
        return ask(
                RequestCode.QUERY_MESSAGE,
                "topic",
                topic,
                "key",
                key,
                "maxNum",
                32,
                "beginTimestamp",
                0,
                "endTimestamp",
                Long.MAX_VALUE,
                "indexType",
                type);
    }

    private RemotingCommand select(String expression) {
        RemotingCommand pull = pull(topic, 0, 0);
        pull.addExtField("expressionType", "SQL92");
        pull.addExtField("subscription", expression);
        return ask(pull);
    }

    private Map<String, String> runtimeInfo() {
        return body(ask(RequestCode.GET_BROKER_RUNTIME_INFO), KVTable.class).getTable();
    }

    private HARuntimeInfo replication(InetSocketAddress server) {
        return body(servers.call(server, request(RequestCode.GET_BROKER_HA_STATUS)), HARuntimeInfo.class);
    }

    private RemotingCommand awaitRoute() {
        servers.awaitUntil(() -> route().getCode() == ResponseCode.SUCCESS);
        return route();
    }

    private RemotingCommand route() {
        return askNames(RequestCode.GET_ROUTEINFO_BY_TOPIC, "topic", topic);
    }

    private RemotingCommand askNames(int code, Object... header) {
        return servers.call(servers.nameServer(), request(code, header));
    }

    private RemotingCommand ask(int code, Object... header) {
        return ask(request(code, header));
    }

    private RemotingCommand ask(RemotingCommand request) {
        return servers.call(servers.master(), request);
    }

    private int sinceV5(int code) {
        return setup.isV5() ? code : ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
    }

    private static RemotingCommand pulled(RemotingCommand answer, int code, long next, long end) {
        assertThat(has(answer, code).getExtFields())
                .containsAllEntriesOf(Map.of(
                        "nextBeginOffset",
                        "" + next,
                        "minOffset",
                        "0",
                        "maxOffset",
                        "" + end,
                        "suggestWhichBrokerId",
                        "0"));
        return answer;
    }

    private static RemotingCommand has(RemotingCommand answer, int code) {
        assertThat(answer.getCode())
                .as("code with the remark %s", answer.getRemark())
                .isEqualTo(code);
        return answer;
    }

    private static RemotingCommand succeeded(RemotingCommand answer) {
        return has(answer, ResponseCode.SUCCESS);
    }

    private static <T> T body(RemotingCommand answer, Class<T> type) {
        return RemotingSerializable.decode(succeeded(answer).getBody(), type);
    }

    private static long number(RemotingCommand answer, String field) {
        return Long.parseLong(answer.getExtFields().get(field));
    }

    private static List<Long> logOffsets(RemotingCommand answer) {
        return Stream.of(answer.getExtFields().getOrDefault("msgId", "").split(",", -1))
                .map(id -> Long.parseLong(id.substring(16), 16))
                .toList();
    }
}
