// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The first message of a subscription to a filter that had no route. */
@Tag("any-index")
@Tag(RocketMqUnderTest.ANY)
@ExtendWith(GatewayExtension.class)
final class SubscriptionStartTest {

    private static final int FILTERS = 10;

    @Test
    void startsBetweenTwoMessagesOfAServiceThatNamesTheQueue(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        double commands = gateway.metric("mqtt_meta_commands_total{kind=\"Subscribe\"}");
        DefaultMQProducer service = new DefaultMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        try (PacketClient persistent = new PacketClient(gateway.address().getPort());
                PacketClient clean = new PacketClient(gateway.address().getPort())) {
            persistent.resume("persistent-" + first, "u", "p");
            clean.begin("clean-" + first, "u", "p");
            clean.publish(first + "/other", "creates the topic");
            for (int i = 0; i < FILTERS; i++) {
                PacketClient device = i % 2 == 0 ? persistent : clean;
                service.send(inQueue(first, i, "before"));
                assertThat(device.subscribe(first + "/" + i, 1)).isEqualTo("SUBACK 1");
                service.send(inQueue(first, i, "after"));

                assertThat(device.receiveUntil(text -> true))
                        .containsExactly("PUBLISH qos=1 " + first + "/" + i + " after");
            }
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        assertThat(gateway.metric("mqtt_meta_commands_total{kind=\"Subscribe\"}") - commands)
                .isGreaterThanOrEqualTo(FILTERS / 2.0);
    }

    private static Message inQueue(String first, int number, String text) {
        Message message = new Message(first, text.getBytes(UTF_8));
        message.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%" + first + "%" + number + "%");
        return message;
    }
}
