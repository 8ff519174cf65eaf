// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Runs three services that know nothing of the gateway. The keys {@code spring.rabbitmq.*} give its address. */
@SpringBootApplication
public class RabbitServices {
    public static void main(String[] arguments) {
        SpringApplication.run(RabbitServices.class, arguments);
    }
}
