// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscription that begins in the past. */
@Tag("any-index")
@ResourceLock("the replays of the gateway")
final class ReplayTest extends DeviceFixture {
    private static final int TOPICS = 7;

    private String topicOf(int number) {
        return first + "/a/" + number % TOPICS;
    }

    /** Each number once, and those of a topic in their order. */
    private static void assertComplete(List<Mqtt5Publish> messages, int count) {
        List<Integer> numbers = messages.stream()
                .map(each -> Integer.valueOf(Device.payloadOf(each)))
                .toList();
        assertThat(numbers.stream().sorted().toList())
                .isEqualTo(IntStream.range(0, count).boxed().toList());
        assertThat(numbers.stream()
                        .collect(Collectors.groupingBy(number -> number % TOPICS))
                        .values())
                .allSatisfy(ofTopic -> assertThat(ofTopic).isSorted());
    }

    @Test
    void oldMessagesPassIntoNewOnesWhileTheyArePublished() throws Exception {
        try (Device publisher = new Device(gateway);
                Device early = new Device(gateway);
                Device late = new Device(gateway)) {
            publisher.publishNumbers(this::topicOf, 0, 1_500).join();
            publisher.publish(first + "/b", "other");
            CompletableFuture<Void> meanwhile = publisher.publishNumbers(this::topicOf, 1_500, 3_000);
            early.subscribe("$stream/any/" + first + "/a/#", "stream-offset", "earliest");
            late.subscribe("$s/-1h/" + first + "/a/+");
            meanwhile.join();

            for (Device reader : List.of(early, late)) {
                assertComplete(reader.next(3_000), 3_000);
            }
            publisher.publish(topicOf(0), "end");
            assertThat(early.nextText()).isEqualTo(topicOf(0) + " end");
            assertThat(late.nextText()).isEqualTo(topicOf(0) + " end");
            assertThat(get("/replays").items())
                    .filteredOn(each -> each.get("filter").getAsString().startsWith(first))
                    .hasSize(2)
                    .allSatisfy(
                            each -> assertThat(each.get("messages").getAsLong()).isEqualTo(3_001));
        }
    }

    @Test
    void aClientContinuesBehindThePositionOfAnyMessage() throws Exception {
        try (Device publisher = new Device(gateway);
                Device reader = new Device(gateway);
                Device next = new Device(gateway)) {
            publisher.publishNumbers(this::topicOf, 0, 100).join();
            List<Mqtt5Publish> all =
                    reader.subscribe("$s/earliest/" + first + "/#").next(100);

            next.subscribe(
                    "$stream/s/" + first + "/#", "stream-offset", Device.propertyOf(all.get(41), "stream-offset"));

            assertThat(next.next(58).stream().map(Device::payloadOf))
                    .containsExactlyElementsOf(
                            all.subList(42, 100).stream().map(Device::payloadOf).toList());
        }
    }

    @Test
    void beginsAtATimeOrWithTheNextMessage() throws Exception {
        try (Device publisher = new Device(gateway);
                Device reader = new Device(gateway);
                Device other = new Device(gateway)) {
            publisher.publish(first, "old");
            long storedAt = Long.parseLong(
                    Device.propertyOf(reader.subscribe("$s/0/" + first).next(), "stream-time"));
            await().until(() -> System.currentTimeMillis() > storedAt);
            publisher.publish(first, "recent");
            assertThat(reader.nextText()).isEqualTo(first + " recent");

            assertThat(other.subscribe("$s/" + Instant.ofEpochMilli(storedAt + 1) + "/" + first)
                            .nextText())
                    .isEqualTo(first + " recent");
            publisher.subscribe("$stream/s/" + first).publish(first, "new");
            assertThat(publisher.nextText()).isEqualTo(first + " new");
        }
    }

    @Test
    void waitsForATopicThatDoesNotExistYet() throws Exception {
        try (Device device = new Device(gateway).subscribe("$s/earliest/" + first + "/#")) {
            device.publish(first + "/x", "of a device");
            assertThat(device.nextText()).isEqualTo(first + "/x of a device");
            sendAsService("of a service", "originMqttTopic", first + "/y");
            assertThat(device.nextText()).isEqualTo(first + "/y of a service");
        }
    }

    /** The new queue is longer than the old one was, or shorter. */
    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void readsATopicThatIsCreatedAgainFromItsStart(int old) throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin(RocketMqUnderTest.service());
        SdkClients.start(admin, gateway.nameServer());
        try (Device publisher = new Device(gateway);
                Device reader = new Device(gateway)) {
            publisher.publishNumbers(number -> topicOf(0), 0, old).join();
            reader.subscribe("$s/earliest/" + first + "/#").next(old);

            TopicRouteData route = admin.examineTopicRouteInfo(first);
            String broker = route.getBrokerDatas().get(0).selectBrokerAddr();
            int queues = route.getQueueDatas().get(0).getWriteQueueNums();
            admin.deleteTopicInBroker(Set.of(broker), first);
            admin.createAndUpdateTopicConfig(broker, new TopicConfig(first, queues, queues));
            publisher.publishNumbers(this::topicOf, 0, 70).join();

            assertComplete(reader.next(70), 70);
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }

    @Test
    void aStoredSessionOfMqtt311ContinuesWithItsMessagesInFlight() throws Exception {
        String filter = "$sp/earliest/" + first + "/#";
        try (Device publisher = new Device(gateway)) {
            publisher.publishNumbers(number -> first + "/t", 0, 100).join();
        }
        String unacknowledged;
        try (PacketClient client = packetClient()) {
            client.resume(first, "u", "p");
            assertThat(client.subscribe(filter, 1)).isEqualTo("SUBACK 1");
            client.receiveUntil(text -> text.endsWith(" 9"));
            unacknowledged = client.receive().text();
            client.leave();
        }
        assertThat(unacknowledged).matches("PUBLISH qos=1 \\$sp/p[^/]+/" + first + "/t 10");

        try (PacketClient client = packetClient()) {
            assertThat(client.resume(first, "u", "p")).isEqualTo("CONNACK session present 0");
            List<String> rest = client.receiveUntil(text -> text.endsWith(" 99"));
            assertThat(rest.get(0)).isEqualTo(unacknowledged.replace("qos=1 ", "qos=1 again "));
            assertThat(rest.stream().map(text -> Integer.valueOf(text.substring(text.lastIndexOf(' ') + 1))))
                    .containsExactlyElementsOf(IntStream.range(10, 100).boxed().toList());
            client.leave();
        }
        try (PacketClient client = packetClient()) {
            client.begin(first, "u", "p");
            client.subscribe(filter.replace("earliest", unacknowledged.split("/", -1)[1]), 0);
            assertThat(client.receive().text()).endsWith("/t 11");
            client.leave();
        }
    }

    @Test
    void showsAPrivateMessageOnlyToItsClient() throws Exception {
        try (Device addressee = new Device(gateway, first, false);
                Device other = new Device(gateway)) {
            other.publish(first + "/p2p/" + first, "private");
            assertThat(addressee.nextText()).endsWith(" private");
            other.publish(first + "/end", "public");

            assertThat(other.subscribe("$s/earliest/" + first + "/#").nextText())
                    .endsWith(" public");
            assertThat(addressee.subscribe("$s/earliest/" + first + "/#").nextText())
                    .endsWith(" private");
        }
    }

    private static void assertRefused(Device device, String filter, Mqtt5SubAckReasonCode code, String reason) {
        assertThatThrownBy(() -> device.subscribe(filter))
                .isInstanceOfSatisfying(Mqtt5SubAckException.class, refusal -> {
                    assertThat(refusal.getMqttMessage().getReasonCodes()).containsExactly(code);
                    assertThat(refusal.getMqttMessage()
                                    .getReasonString()
                                    .map(Object::toString)
                                    .orElse(""))
                            .contains(reason);
                });
    }

    @Test
    void refusesWithAReason() {
        try (Device device = new Device(gateway, "limited" + first, false);
                Device denied = new Device(gateway, "forgetful" + first, false)) {
            assertRefused(denied, "$s/earliest/" + first, Mqtt5SubAckReasonCode.NOT_AUTHORIZED, "allow replay");
            assertRefused(device, "$s/earliest/" + first + "/closed/x", Mqtt5SubAckReasonCode.NOT_AUTHORIZED, "");
            assertRefused(device, "$s/yesterday/" + first, Mqtt5SubAckReasonCode.TOPIC_FILTER_INVALID, "such as -15m");
            assertRefused(device, "$s/earliest/#", Mqtt5SubAckReasonCode.TOPIC_FILTER_INVALID, "without a wildcard");
            assertRefused(device, "$stream/name", Mqtt5SubAckReasonCode.TOPIC_FILTER_INVALID, "$stream/NAME/FILTER");

            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> gateway.metric("mqtt_replays ") == 0);
            IntStream.range(0, MAX_REPLAYS).forEach(each -> device.subscribe("$s/latest/" + first + "/" + each));
            assertRefused(device, "$s/latest/" + first, Mqtt5SubAckReasonCode.QUOTA_EXCEEDED, "maxReplays");
            device.client
                    .unsubscribeWith()
                    .topicFilter("$s/latest/" + first + "/0")
                    .send();
            device.subscribe("$s/latest/" + first);
        }
    }
}
