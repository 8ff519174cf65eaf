// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.UUID;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Two nodes whose routes lack the subscribers of the other node, so they send each other no notices. The sweep has to
 * find the messages.
 */
final class MissedMessageSweepTest {

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");
    private TestGateways gateways = new TestGateways();

    @AfterEach
    void stop() {
        gateways.close();
    }

    @Test
    void checksNewSubscriptionsAfterTheEndOfAGateway() throws Exception {
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        Subscriber first = subscribeWithoutRoute(b, "/x");
        Subscriber second = subscribeWithoutRoute(b, "/+");
        Subscriber own = Subscriber.to(topic + "/x", a.routes, a.server);
        publish(a, "/x", "1");
        await().atMost(20, SECONDS).until(() -> own.received().size() == 1); // then it is in the queue
        gateways.cluster().kill("gateway-a");
        await().atMost(20, SECONDS).untilAsserted(() -> {
            assertThat(first.payloads()).containsExactly("1");
            assertThat(second.payloads()).containsExactly("1");
        });
        assertThat(b.meters.count("mqtt_sweep_found")).isZero();
        own.close();
        first.close();
        second.close();
    }

    @Test
    void checksAllSubscribedQueuesAfterAnExpiredLease() throws Exception {
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        Subscriber own = Subscriber.to(topic + "/x", a.routes, a.server);
        Subscriber unnotified = subscribeWithoutRoute(b, "/x");
        b.member.leaseIsSure(false);
        publish(a, "/x", "1");
        await().atMost(20, SECONDS).until(() -> own.received().size() == 1);
        await().during(Duration.ofMillis(1_500))
                .atMost(20, SECONDS)
                .until(() -> unnotified.received().isEmpty());
        b.member.leaseIsSure(true);
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(unnotified.payloads()).containsExactly("1"));
        own.close();
        unnotified.close();
    }

    @Test
    void findsAndCountsMessagesWithoutANotice() throws Exception {
        gateways = new TestGateways(settings -> settings.sweepInterval(Duration.ofMillis(500)));
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        Subscriber notified = b.subscribe(topic + "/notified");
        Subscriber unnotified = subscribeWithoutRoute(b, "/unnotified");
        Subscriber quiet = subscribeWithoutRoute(b, "/quiet");
        publish(a, "/notified", "1");
        publish(a, "/unnotified", "1");
        await().atMost(40, SECONDS).until(() -> unnotified.received().size() == 1);
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(notified.received()).hasSize(1));
        await().atMost(20, SECONDS).until(() -> b.meters.count("mqtt_sweep_found") == 1);
        assertThat(quiet.received()).isEmpty();
        assertThat(a.meters.count("mqtt_sweep_found")).isZero();
        notified.close();
        unnotified.close();
        quiet.close();
    }

    /** Subscribes without adding the node to the routes of the others. */
    private Subscriber subscribeWithoutRoute(Gateway gateway, String below) throws Exception {
        TopicFilter filter = new TopicFilter(topic + below);
        for (Gateway other : gateway.others()) {
            other.routes.add(filter);
        }
        return Subscriber.to(filter.value(), gateway.routes, gateway.server);
    }

    private void publish(Gateway by, String below, String payload) throws Exception {
        by.server
                .store()
                .append(new Message(
                        new TopicName(topic + below),
                        Payload.ofUtf8(payload),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("device")))
                .toCompletableFuture()
                .get(20, SECONDS);
    }
}
