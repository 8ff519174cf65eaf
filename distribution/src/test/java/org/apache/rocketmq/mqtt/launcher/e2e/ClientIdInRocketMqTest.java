// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What RocketMQ's SDK and admin API see with {@code queueBy=publisher} and {@code clientIdAsKey=true}. */
@Tag(RocketMqUnderTest.ANY)
@SuppressWarnings("NullAway.Init") // start sets the fields
final class ClientIdInRocketMqTest {

    private static final List<String> DEVICES = List.of("pump-1", "pump-2", "hall 2/pump #3", "水泵-4", "pump-5");
    private static final int MESSAGES = 150;

    private static GatewayUnderTest gateway;
    private static DefaultMQAdminExt admin;

    private final String parent = GatewayUnderTest.fresh();

    @BeforeAll
    static void start() throws MQClientException {
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(), Map.of("MQTT_QUEUE_BY", "publisher", "MQTT_CLIENT_ID_AS_KEY", "true"));
        admin = SdkClients.admin();
        SdkClients.start(admin, gateway.nameServer());
    }

    @AfterAll
    static void stop() {
        SdkClients.inBackground(admin::shutdown);
        gateway.close();
    }

    /** Each device mixes all QoS, and topics with and without subscribers. It waits for no answer. */
    @Test
    void anOrderlyConsumerGetsTheMessagesOfEachDeviceInOrderAndItsWillLast() throws Exception {
        try (PacketClient subscriber = connect(parent)) {
            subscriber.subscribe(parent + "/0", 0);
            subscriber.subscribe(parent + "/1", 0);
            List<PacketClient> devices = new ArrayList<>();
            for (String id : DEVICES) {
                PacketClient device = new PacketClient(gateway.address().getPort());
                assertThat(device.beginWithWill(id, "user", "password", parent + "/gone", "will"))
                        .isEqualTo("CONNACK 0");
                devices.add(device);
            }
            for (int i = 0; i < MESSAGES; i++) {
                String topic = parent + "/" + i % 5;
                for (PacketClient device : devices) {
                    device.send(i % 3 == 0 ? Bytes.publish(topic, "" + i) : Bytes.publish(topic, "" + i, i % 3, i));
                }
            }
            for (PacketClient device : devices) {
                for (int answers = 0; answers < MESSAGES / 3 * 2; answers++) {
                    device.receiveUntil(List.of("PUBACK", "PUBCOMP")::contains);
                }
                device.close();
            }
        }

        List<MessageExt> received = consumeOrderly(DEVICES.size() * (MESSAGES + 1));

        List<String> expected = Stream.concat(
                        IntStream.range(0, MESSAGES).mapToObj(Integer::toString), Stream.of("will"))
                .toList();
        for (String id : DEVICES) {
            List<MessageExt> own = received.stream()
                    .filter(message -> id.equals(message.getProperty("clientId")))
                    .toList();
            assertThat(own).extracting(ClientIdInRocketMqTest::text).containsExactlyElementsOf(expected);
            assertThat(own)
                    .extracting(MessageExt::getQueueId)
                    .containsOnly(own.get(0).getQueueId());
            assertThat(own)
                    .extracting(message -> message.getProperty("__SHARDINGKEY"))
                    .containsOnly(id);
        }
        assertThat(received.stream().map(MessageExt::getQueueId).distinct()).hasSizeGreaterThan(1);
    }

    @Test
    void theAdminApiFindsMessagesByClientIdAndByCorrelationData() throws IOException {
        for (String id : DEVICES) {
            try (PacketClient device = new PacketClient(gateway.address().getPort())) {
                device.connect5(0x02, PacketClient.properties(), Bytes.text(id));
                byte[] correlation =
                        PacketClient.properties(Bytes.bytes(0x09), Bytes.text("request-" + DEVICES.indexOf(id)));
                device.send(Bytes.frame(
                        0x32,
                        Bytes.text(parent + "/a"),
                        Bytes.number(1),
                        PacketClient.properties(),
                        Bytes.utf8("plain " + id)));
                device.send(Bytes.frame(
                        0x32, Bytes.text(parent + "/b"), Bytes.number(2), correlation, Bytes.utf8("asks " + id)));
                assertThat(List.of(device.receive().text(), device.receive().text()))
                        .containsOnly("PUBACK");
            }
        }

        for (String id : DEVICES) {
            assertThat(query(id.replace(" ", "%20"), 2))
                    .extracting(ClientIdInRocketMqTest::text)
                    .containsExactlyInAnyOrder("plain " + id, "asks " + id);
            assertThat(query("request-" + DEVICES.indexOf(id), 1))
                    .extracting(ClientIdInRocketMqTest::text)
                    .containsExactly("asks " + id);
        }
    }

    /** A broker compacts each queue by the whole text of the keys. */
    @Test
    void aCompactionTopicKeepsTheMqttTopicAsItsOnlyKeyAndInOneQueue() throws Exception {
        assumeTrue(RocketMqUnderTest.version().equals("V5_"));
        TopicConfig compacted = new TopicConfig(parent, 4, 4);
        compacted.setAttributes(Map.of("+cleanup.policy", "COMPACTION"));
        admin.createAndUpdateTopicConfig(SharedRocketMq.get().brokerAddr(), compacted);
        await().atMost(60, SECONDS)
                .until(() -> admin.fetchAllTopicList().getTopicList().contains(parent));
        await().atMost(60, SECONDS)
                .ignoreExceptions()
                .until(
                        () -> { // until the gateway knows the topic too
                            try (PacketClient device = connect(parent)) {
                                device.publish(parent + "/first", "first");
                            }
                            return !admin.queryMessage(parent, parent + "/first", 1, 0, Long.MAX_VALUE)
                                    .getMessageList()
                                    .isEmpty();
                        });
        for (String id : DEVICES) {
            try (PacketClient device = connect(id)) {
                device.publish(parent + "/state", id);
            }
        }

        List<MessageExt> found = query(parent + "/state", DEVICES.size());

        assertThat(found).extracting(MessageExt::getKeys).containsOnly(parent + "/state");
        assertThat(found)
                .extracting(MessageExt::getQueueId)
                .containsOnly(found.get(0).getQueueId());
        assertThat(found)
                .allSatisfy(message -> assertThat(message.getProperties()).doesNotContainKey("__SHARDINGKEY"));
    }

    @Test
    void findsTheLastDeletedRetainedMessageInTheQueueOfAnyPublisher() throws Exception {
        String topic = parent + "/state";
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest deleted = HttpRequest.newBuilder(gateway.adminUri("/api/v1/retained/deleted?topic=" + topic))
                .header("Authorization", "Bearer " + gateway.localToken())
                .build();
        for (String id : DEVICES) {
            try (PacketClient device = connect(id)) {
                device.retain(topic, "of " + id);
                device.retain(topic, "");
            }
            await().atMost(60, SECONDS)
                    .untilAsserted(
                            () -> { // the broker fills its queues after its answer
                                String answer = http.send(deleted, BodyHandlers.ofString())
                                        .body();
                                assertThat(JsonParser.parseString(answer)
                                                .getAsJsonObject()
                                                .get("payload"))
                                        .as(answer)
                                        .hasToString("\"of " + id + "\"");
                            });
        }
    }

    private static PacketClient connect(String id) throws IOException {
        PacketClient client = new PacketClient(gateway.address().getPort());
        assertThat(client.begin(id, "user", "password")).isEqualTo("CONNACK 0");
        return client;
    }

    /** The call behind {@code mqadmin queryMsgByKey}. It fails until the index has a message. */
    private List<MessageExt> query(String key, int count) {
        return await().atMost(60, SECONDS)
                .ignoreExceptionsInstanceOf(MQClientException.class)
                .until(
                        () -> admin.queryMessage(parent, key, 64, 0, Long.MAX_VALUE)
                                .getMessageList(),
                        found -> found.size() >= count);
    }

    private List<MessageExt> consumeOrderly(int count) throws MQClientException {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer service = new DefaultMQPushConsumer("service-" + parent);
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(parent, "MQTT_COMMON");
        service.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            received.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        SdkClients.start(service, gateway.nameServer());
        try {
            await().atMost(60, SECONDS).until(() -> received.size() >= count);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        return received;
    }

    private static String text(MessageExt message) {
        return new String(message.getBody(), UTF_8);
    }
}
