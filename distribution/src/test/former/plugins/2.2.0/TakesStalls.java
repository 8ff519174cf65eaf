// SPDX-License-Identifier: Apache-2.0
package plugin;

import org.apache.rocketmq.mqtt.common.runtime.Stalls;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Names a deleted type only in a signature. */
@Configuration(proxyBeanMethods = false)
public class TakesStalls {
    @Bean
    String report(Stalls stalls) {
        return "";
    }
}
