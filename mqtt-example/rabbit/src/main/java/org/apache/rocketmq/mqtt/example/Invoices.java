// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.util.function.Function;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring Cloud Stream, with transactions, a single active consumer and dead letters: see {@code application.properties}. */
@Configuration
class Invoices {
    @Bean
    Function<String, String> invoice() {
        return amount -> "invoice over " + Integer.parseInt(amount);
    }
}
