// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import org.apache.camel.ExchangePattern;
import org.apache.camel.builder.RouteBuilder;
import org.springframework.stereotype.Component;

/** Camel. One route asks the other for the price of a parcel. A parcel without a weight becomes a dead letter. */
@Component
class Shipping extends RouteBuilder {
    @Override
    public void configure() {
        from("spring-rabbitmq:shipping?queues=shipping.prices&routingKey=price")
                .process(exchange ->
                        exchange.getMessage().setBody(2 * exchange.getMessage().getBody(Integer.class) + " euros"));

        from("spring-rabbitmq:shipping?queues=shipping.parcels&routingKey=parcel&maximumRetryAttempts=1"
                        + "&deadLetterExchange=shipping.failed&deadLetterQueue=shipping.failed&deadLetterRoutingKey=failed")
                .convertBodyTo(String.class)
                .validate(body().regex("[0-9]+"))
                .to(ExchangePattern.InOut, "spring-rabbitmq:shipping?routingKey=price")
                .to("spring-rabbitmq:amq.topic?routingKey=shipping.quotes");
    }
}
