// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.util.List;
import java.util.Map;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.support.converter.MessageConverter;
import org.springframework.amqp.support.converter.SimpleMessageConverter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.handler.annotation.Header;

/**
 * Spring AMQP. A failed payment is tried again at once (see {@code application.properties}). Then it becomes a dead letter,
 * waits in a second queue until it expires, and returns. After two such rounds it is parked.
 */
@Configuration
class Payments {
    private static final int ROUNDS = 2;

    private final RabbitTemplate template;

    Payments(RabbitTemplate template) {
        this.template = template;
    }

    /** Spring Boot would otherwise send the texts as JSON. Static, because the template of this class needs it. */
    @Bean
    static MessageConverter plainText() {
        return new SimpleMessageConverter();
    }

    @Bean
    Declarables paymentQueues() {
        FanoutExchange results = new FanoutExchange("payments.results");
        Queue booked = new Queue("payments.booked");
        return new Declarables(
                QueueBuilder.durable("payments")
                        .deadLetterExchange("")
                        .deadLetterRoutingKey("payments.waiting")
                        .build(),
                QueueBuilder.durable("payments.waiting")
                        .ttl(200)
                        .deadLetterExchange("")
                        .deadLetterRoutingKey("payments")
                        .build(),
                new Queue("payments.parked"),
                results,
                booked,
                BindingBuilder.bind(booked).to(results));
    }

    @RabbitListener(queues = "payments")
    void pay(String amount, @Header(name = "x-death", required = false) List<Map<String, ?>> deaths) {
        if (rejectionsIn(deaths) >= ROUNDS) {
            template.convertAndSend("payments.parked", amount + " after " + rejectionsIn(deaths) + " rounds");
        } else {
            template.convertAndSend("payments.results", "", "paid " + Integer.parseInt(amount));
        }
    }

    private static long rejectionsIn(List<Map<String, ?>> deaths) {
        return deaths == null
                ? 0
                : deaths.stream()
                        .filter(death -> "rejected".equals(death.get("reason")))
                        .mapToLong(death -> (Long) death.get("count"))
                        .sum();
    }
}
