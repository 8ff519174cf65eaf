// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAlias;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAliasMaximum;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 3.3.2.3.4: topic aliases in both directions. */
@AlsoWithMoves
final class TopicAlias5ConformanceTest {

    private static final Pattern PUBLISH =
            Pattern.compile("PUBLISH q\\d(?: id=\\d+)?(?: dup)?(?: retain)? (\\S*) (\\S+)(?: \\{topicAlias=(\\d+)})?");

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private List<String> stored() {
        return gateway.fakes.store.appended().stream()
                .map(message -> message.topic() + " " + message.payload().utf8())
                .toList();
    }

    /** What a client understands that keeps the aliases of its connection. */
    private static final class Reader {
        private final Map<String, String> topics = new HashMap<>();
        private int highest;

        List<String> read(List<String> packets) {
            List<String> messages = new ArrayList<>();
            for (String packet : packets) {
                Matcher publish = PUBLISH.matcher(packet);
                assertThat(publish.matches()).as(packet).isTrue();
                String topic = publish.group(1);
                String alias = publish.group(3);
                if (alias != null) {
                    highest = Math.max(highest, Integer.parseInt(alias));
                    topic = topic.isEmpty() ? topics.get(alias) : topic;
                    topics.put(alias, topic);
                }
                messages.add(topic + " " + publish.group(2));
            }
            return messages;
        }
    }

    @Test
    void resolvesAndChangesTheAliasesOfAClient_MQTT5_3_3_2_12() {
        TestClient client = connected(gateway, connect("c"));
        client.send(
                publish("a", "1", topicAlias(1)),
                publish("", "2", topicAlias(1)),
                publish("b", "3", 1, 7, topicAlias(16)),
                publish("", "4", 2, 8, topicAlias(16)),
                publish("c", "5", topicAlias(1)),
                publish("", "6", topicAlias(1)),
                publish("", "7", topicAlias(16)),
                publish("a", "8"));
        assertThat(stored()).containsExactly("a 1", "a 2", "b 3", "b 4", "c 5", "c 6", "b 7", "a 8");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 17, 65_535})
    void closesOnAnAliasOutOfRange_MQTT5_3_3_2_8_MQTT5_3_3_2_9(int alias) {
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("a", "m", topicAlias(alias)));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x94");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void closesOnAnAliasThatIsNotSet() {
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("", "m", topicAlias(3)));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x82");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void forgetsTheAliasesOfAClientWithTheConnection_MQTT5_3_3_2_7() {
        TestClient client = StoredSession5.begin(gateway);
        client.send(publish("a", "m", topicAlias(1)));
        client.drop();
        client = StoredSession5.resume(gateway);
        client.send(publish("", "n", topicAlias(1)));
        assertThat(StoredSession5.afterConnAck(client))
                .singleElement()
                .asString()
                .startsWith("DISCONNECT 0x82");
        assertThat(stored()).containsExactly("a m");
    }

    @Test
    void aRefusedMessageSetsItsAlias() {
        DenyingAuthorizer denials = new DenyingAuthorizer();
        gateway.fakes.authorizer = denials;
        try (TestGateway strict = new TestGateway(gateway.fakes, TestSettings.defaults())) {
            TestClient client = connected(strict, connect("c"));
            denials.closed.add("a");
            client.send(publish("a", "1", 1, 7, topicAlias(1)));
            denials.closed.clear();
            client.send(publish("", "2", 1, 8, topicAlias(1)));
            assertThat(received(client)).containsExactly("PUBACK 7 0x87", "PUBACK 8 0x00");
            assertThat(stored()).containsExactly("a 2");
        }
    }

    @Test
    void aTopicOverTheLimitHasNoAlias() {
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("x".repeat(4_097), "1", 1, 7, topicAlias(1)), publish("a", "2", 1, 8, topicAlias(2)));
        assertThat(received(client)).containsExactly("PUBACK 7 0x90", "PUBACK 8 0x00");
        client.send(publish("", "3", topicAlias(2)), publish("", "4", topicAlias(1)));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x82");
        assertThat(stored()).containsExactly("a 2", "a 3");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0})
    void sendsNoAliasToAClientThatAcceptsNone_MQTT5_3_1_2_27(int maximum) {
        TestClient client = connected(gateway, maximum < 0 ? connect("c") : connect("c", topicAliasMaximum(maximum)));
        subscribe(client, "#", 0);
        gateway.store("long/topic", "1", 0);
        gateway.store("long/topic", "2", 0);
        assertThat(received(client)).containsExactly("PUBLISH q0 long/topic 1", "PUBLISH q0 long/topic 2");
    }

    @Test
    void sendsARepeatedTopicAsItsAlias_MQTT5_3_1_2_26() {
        TestClient client = connected(gateway, connect("c", topicAliasMaximum(1)));
        subscribe(client, "#", 0);
        gateway.store("long/topic", "1", 0);
        gateway.store("long/topic", "2", 0);
        assertThat(received(client))
                .containsExactly("PUBLISH q0 long/topic 1 {topicAlias=1}", "PUBLISH q0  2 {topicAlias=1}");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 65_535})
    void staysBelowTheMaximumWithMoreTopics_MQTT5_3_1_2_26_MQTT5_3_3_2_11(int maximum) {
        TestClient client = StoredSession5.begin(gateway, topicAliasMaximum(maximum));
        subscribe(client, "#", 2);
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            String topic = "long/topic/" + i * i % 41;
            gateway.store(topic, "m" + i, 0);
            sent.add(topic + " m" + i);
        }
        Reader reader = new Reader();
        assertThat(reader.read(received(client))).isEqualTo(sent);
        assertThat(reader.highest).isBetween(1, maximum);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void setsNewAliasesAfterAResume_MQTT5_3_3_2_7(int qos) {
        TestClient client = StoredSession5.begin(gateway, topicAliasMaximum(2));
        subscribe(client, "#", qos);
        for (int i = 0; i < 6; i++) {
            gateway.store("long/topic/" + i % 3, "m" + i, qos);
        }
        assertThat(new Reader().read(received(client))).hasSize(6);
        client.drop();
        client = StoredSession5.resume(gateway, topicAliasMaximum(2));
        gateway.store("long/topic/0", "m6", qos);
        List<String> messages = new Reader().read(StoredSession5.afterConnAck(client));
        if (qos > 0) {
            assertThat(messages)
                    .containsExactly(
                            "long/topic/0 m0",
                            "long/topic/1 m1",
                            "long/topic/2 m2",
                            "long/topic/0 m3",
                            "long/topic/1 m4",
                            "long/topic/2 m5",
                            "long/topic/0 m6");
        } else {
            assertThat(messages).containsExactly("long/topic/0 m6");
        }
    }

    @Test
    void choosesAliasesInTheOrderOfTheirPacketsWhileAMessageIsRecorded() {
        TestClient client = StoredSession5.begin(gateway, topicAliasMaximum(1));
        subscribe(client, "#", 2);
        gateway.fakes.writes.shut();
        gateway.store("long/one", "1", 2);
        gateway.store("long/two", "2", 0);
        gateway.store("long/one", "3", 0);
        gateway.store("long/one", "4", 0);
        assertThat(received(client)).isEmpty();
        gateway.fakes.writes.open();
        gateway.run();
        assertThat(new Reader().read(received(client)))
                .containsExactly("long/one 1", "long/two 2", "long/one 3", "long/one 4");
    }

    @Test
    void passesNoAliasOn() {
        TestClient reader = connected(gateway, connect("reader"));
        subscribe(reader, "#", 0);
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("long/topic", "1", topicAlias(1)), publish("", "2", topicAlias(1)));
        assertThat(received(reader)).containsExactly("PUBLISH q0 long/topic 1", "PUBLISH q0 long/topic 2");
    }
}
