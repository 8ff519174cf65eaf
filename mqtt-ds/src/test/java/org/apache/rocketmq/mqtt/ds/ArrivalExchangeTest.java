// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Three gateway nodes on one broker: subscribers of one node read what another node stores. */
final class ArrivalExchangeTest {

    private static final TestGateways GATEWAYS = new TestGateways();
    private static Gateway a;
    private static Gateway b;
    private static Gateway c;

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");

    @BeforeAll
    static void start() {
        a = GATEWAYS.start("gateway-a");
        b = GATEWAYS.start("gateway b/é#");
        c = GATEWAYS.start("gateway-c");
    }

    @AfterAll
    static void stop() {
        GATEWAYS.close();
    }

    @Test
    void notifiesOnlyTheNodesWithSubscribers() throws Exception {
        long heardByC = c.heardFromPeers();
        long events = a.events("link");
        try (Subscriber subscriber = b.subscribe(topic + "/+")) {
            for (int i = 0; i < 20; i++) {
                publish(a, topic + "/x", Integer.toString(i));
            }
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads())
                            .containsExactlyElementsOf(IntStream.range(0, 20)
                                    .mapToObj(Integer::toString)
                                    .toList()));
        }
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(a.events("link") - events).isBetween(1L, 20L));
        assertThat(c.heardFromPeers()).isEqualTo(heardByC);
        assertThat(found()).isZero();
    }

    @Test
    void sendsNoRequestWithoutSubscribersOnOtherNodes() throws Exception {
        long heard = b.heardFromPeers() + c.heardFromPeers();
        try (Subscriber own = a.subscribe(topic + "/only-here")) {
            publish(a, topic + "/only-here", "one");
            await().atMost(20, SECONDS).until(() -> own.received().size() == 1);
        }
        publish(a, topic + "/no-subscriber", "one");
        assertThat(b.heardFromPeers() + c.heardFromPeers()).isEqualTo(heard);
    }

    @Test
    void deliversToASingleClientOnAnotherNode() throws Exception {
        try (Subscriber direct = b.connect("client/" + topic)) {
            publish(a, topic + "/p2p/client/" + topic, "from a");
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(direct.payloads()).containsExactly("from a"));
        }
    }

    @Test
    void notifiesOtherNodesOfQueuesWithHashedNames() throws Exception {
        String longFilter = topic + "/" + "x".repeat(300);
        String longClient = "client-" + "y".repeat(300);
        try (Subscriber subscriber = b.subscribe(longFilter);
                Subscriber direct = b.connect(longClient)) {
            publish(a, longFilter, "to the filter");
            publish(a, topic + "/p2p/" + longClient, "to the client");
            await().atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(subscriber.payloads()).containsExactly("to the filter");
                assertThat(direct.payloads()).containsExactly("to the client");
            });
        }
    }

    @Test
    void deliversFromTheFeedWhenTheConnectionIsDown() throws Exception {
        long heardByC = c.heardFromPeers();
        try (Subscriber subscriber = b.subscribe(topic + "/cut")) {
            GATEWAYS.cluster().cut(a.name, b.name);
            for (int i = 0; i < 10; i++) {
                publish(a, topic + "/cut", Integer.toString(i));
            }
            await().atMost(30, SECONDS).until(() -> subscriber.received().size() == 10);
            assertThat(a.events("topic")).isPositive();
        } finally {
            GATEWAYS.cluster().mend(a.name, b.name);
        }
        assertThat(c.heardFromPeers()).isEqualTo(heardByC);
        assertThat(found()).isZero();
    }

    @Test
    void notifiesANewSubscriberOfRecentMessages() throws Exception {
        try (Subscriber own = a.subscribe(topic + "/moving");
                Subscriber there = Subscriber.to(topic + "/moving", b.routes, b.server)) {
            publish(a, topic + "/moving", "before the route"); // b has a subscriber that the routes of a lack
            await().atMost(20, SECONDS).until(() -> own.received().size() == 1);
            assertThat(there.payloads()).isEmpty();
            a.routes.addElsewhere(new TopicFilter(topic + "/moving"), b.name);
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(there.payloads()).containsExactly("before the route"));
        }
    }

    @Test
    void subscribersOnAllNodesGetMessagesFromMemory() throws Exception {
        PublishHistory history = new PublishHistory();
        List<String> published = new ArrayList<>();
        try (Subscriber here = a.subscribe(topic + "/+");
                Subscriber there = b.subscribe(topic + "/+")) {
            await().atMost(20, SECONDS).until(() -> {
                published.add("m" + published.size());
                a.server
                        .store()
                        .append(message(topic + "/x", published.get(published.size() - 1)), history)
                        .toCompletableFuture()
                        .get(20, SECONDS);
                return !here.early().isEmpty() && !there.early().isEmpty();
            });
            await("the queue has them, too").atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(here.payloads()).containsExactlyElementsOf(published);
                assertThat(there.payloads()).containsExactlyElementsOf(published);
            });
        }
    }

    @Test
    void aRestartedGatewayDoesNotReadTheFeedOfItsFormerRun() throws Exception {
        try (TestGateways own = new TestGateways()) {
            try (Gateway former = own.start(topic);
                    Subscriber subscriber = former.subscribe(topic + "/x")) {
                publish(former, topic + "/x", "old");
                await().atMost(20, SECONDS).until(() -> subscriber.received().size() == 1);
            }
            own.cluster().kill(topic);
            Gateway restarted = own.start(topic);
            try (Subscriber subscriber = restarted.subscribe(topic + "/x")) {
                publish(restarted, topic + "/x", "new");
                await().atMost(20, SECONDS).until(() -> subscriber.payloads().equals(List.of("new")));
            }
            assertThat(restarted.meters.count("mqtt_pull_messages", "kind", "gateway"))
                    .isOne();
        }
    }

    private static long found() {
        return List.of(a, b, c).stream()
                .mapToLong(each -> each.meters.count("mqtt_sweep_found"))
                .sum();
    }

    private static void publish(Gateway by, String topic, String payload) throws Exception {
        by.server.store().append(message(topic, payload)).toCompletableFuture().get(20, SECONDS);
    }

    private static Message message(String topic, String payload) {
        return new Message(
                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, new ClientId("device"));
    }
}
