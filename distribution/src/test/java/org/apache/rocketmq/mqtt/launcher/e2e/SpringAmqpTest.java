// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;
import org.springframework.amqp.rabbit.listener.adapter.ReplyingMessageListener;

/** Services that use Spring AMQP as they would with RabbitMQ. */
final class SpringAmqpTest extends AmqpFixture {

    private CachingConnectionFactory connections;
    private RabbitAdmin admin;
    private RabbitTemplate template;
    private SimpleMessageListenerContainer container;

    @BeforeEach
    void startSpring() throws Exception {
        connections = new CachingConnectionFactory(factory());
        connections.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
        admin = new RabbitAdmin(connections);
        template = new RabbitTemplate(connections);
        template.setReplyTimeout(PATIENCE_SECONDS * 1_000L);
        container = new SimpleMessageListenerContainer(connections);
        container.setReceiveTimeout(50); // stop() waits so long
    }

    @AfterEach
    void stopSpring() {
        container.stop();
        template.stop();
        connections.destroy();
    }

    @Test
    void aListenerGetsAConfirmedMessageAgainAfterItFailed() throws Exception {
        admin.declareExchange(new TopicExchange(first));
        bind(first, "orders.*");
        CorrelationData sent = new CorrelationData();
        template.convertAndSend(first, "orders.eu", "one", sent);
        assertThat(sent.getFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS).ack())
                .isTrue();

        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        listen(message -> {
            if (!Objects.equals(message.getMessageProperties().getRedelivered(), true)) {
                throw new IllegalStateException("the first attempt fails in this test");
            }
            handled.add(message.getMessageProperties().getReceivedRoutingKey() + " "
                    + new String(message.getBody(), UTF_8));
        });

        assertThat(next(handled)).isEqualTo("orders.eu one");
        container.stop();
        assertThat(admin.getQueueInfo(first)).isNotNull();
        assertThat(admin.deleteQueue(first)).isTrue();
        assertThat(admin.getQueueInfo(first)).isNull();
    }

    @Test
    void aListenerAnswersDevicesAndServices() throws Exception {
        bind("amq.topic", first + ".ask");
        listen(new MessageListenerAdapter((ReplyingMessageListener<String, String>) question -> question + " 294"));
        byte[] correlation = {-1, 0, 7};
        device.subscribe(first + "/v1.0/answers");

        device.client
                .publishWith()
                .topic(first + "/ask")
                .contentType("text/plain")
                .responseTopic(first + "/v1.0/answers")
                .correlationData(correlation)
                .payload("how warm?".getBytes(UTF_8))
                .send();

        Mqtt5Publish answer = device.next();
        assertThat(Device.payloadOf(answer)).isEqualTo("how warm? 294");
        assertThat(answer.getCorrelationData()).contains(ByteBuffer.wrap(correlation));
        assertThat(template.convertSendAndReceive(first, "and now?")).isEqualTo("and now? 294");
    }

    @Test
    void aDeviceAnswersATemplate() throws Exception {
        device.subscribe(first + "/ask");
        CompletableFuture<Object> answer = CompletableFuture.supplyAsync(
                () -> template.convertSendAndReceive("amq.topic", first + ".ask", "how warm?"),
                Thread::startVirtualThread);

        Mqtt5Publish request = device.next();
        device.client
                .publishWith()
                .topic(request.getResponseTopic().orElseThrow())
                .correlationData(request.getCorrelationData().orElse(null))
                .contentType("text/plain")
                .payload("294".getBytes(UTF_8))
                .send();

        assertThat(Device.payloadOf(request)).isEqualTo("how warm?");
        assertThat(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("294");
    }

    private void bind(String exchange, String key) {
        Queue queue = new Queue(first);
        admin.declareQueue(queue);
        admin.declareBinding(
                BindingBuilder.bind(queue).to(new TopicExchange(exchange)).with(key));
    }

    private void listen(MessageListener listener) {
        container.setQueueNames(first);
        container.setMessageListener(listener);
        container.start();
    }
}
