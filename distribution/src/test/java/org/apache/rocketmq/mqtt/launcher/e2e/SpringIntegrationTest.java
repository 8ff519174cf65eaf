// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.mqtt.core.DefaultMqttPahoClientFactory;
import org.springframework.integration.mqtt.event.MqttSubscribedEvent;
import org.springframework.integration.mqtt.inbound.MqttPahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.outbound.MqttPahoMessageHandler;
import org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler;
import org.springframework.integration.mqtt.support.MqttHeaders;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.support.GenericMessage;

/** The MQTT adapters of Spring Integration with their default settings. */
@Tag("slow")
@ExtendWith(GatewayExtension.class)
@SuppressWarnings({"deprecation", "removal"}) // existing applications use these adapters
final class SpringIntegrationTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int MESSAGES = 30;

    @EnableIntegration
    static final class Application {}

    private final String first = GatewayUnderTest.fresh();
    private final List<String> received = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 3"})
    void aFlowGetsTheMessagesOfAnotherInOrder(int sender, int receiver, GatewayUnderTest gateway) {
        AtomicBoolean subscribed = new AtomicBoolean();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.register(Application.class);
            context.addApplicationListener(
                    event -> subscribed.compareAndSet(false, event instanceof MqttSubscribedEvent));
            context.registerBean(
                    "sending",
                    IntegrationFlow.class,
                    () -> IntegrationFlow.from("readings")
                            .handle(outbound(sender, gateway.url()))
                            .get());
            context.registerBean(
                    "receiving",
                    IntegrationFlow.class,
                    () -> IntegrationFlow.from(inbound(receiver, gateway.url()))
                            .handle(this::receive)
                            .get());
            context.refresh();
            await().atMost(PATIENCE).untilTrue(subscribed);

            MessageChannel readings = context.getBean("readings", MessageChannel.class);
            for (int i = 0; i < MESSAGES; i++) {
                readings.send(new GenericMessage<>("" + i, Map.of(MqttHeaders.TOPIC, topic(i), MqttHeaders.QOS, 1)));
            }
            await().atMost(PATIENCE).until(() -> received.size() >= MESSAGES);
        }
        assertThat(received)
                .isEqualTo(IntStream.range(0, MESSAGES)
                        .mapToObj(i -> topic(i) + " " + i)
                        .toList());
    }

    private String topic(int message) {
        return first + "/" + message % 3;
    }

    private static MessageHandler outbound(int version, String url) {
        String id = GatewayUnderTest.fresh();
        return version == 5
                ? new Mqttv5PahoMessageHandler(url, id)
                : new MqttPahoMessageHandler(url, id, new DefaultMqttPahoClientFactory());
    }

    private MessageProducerSupport inbound(int version, String url) {
        String id = GatewayUnderTest.fresh();
        return version == 5
                ? new Mqttv5PahoMessageDrivenChannelAdapter(url, id, first + "/#")
                : new MqttPahoMessageDrivenChannelAdapter(url, id, first + "/#");
    }

    private void receive(Message<?> message) {
        Object payload = message.getPayload();
        received.add(Objects.requireNonNull(message.getHeaders().get(MqttHeaders.RECEIVED_TOPIC)) + " "
                + (payload instanceof byte[] bytes ? new String(bytes, UTF_8) : payload));
    }
}
