// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.junit.jupiter.api.Test;

final class WillDelayWarningTest {
    @Test
    void warnsOnlyIfAWantedDelayIsLost() {
        SessionStore own = new InMemoryMetadata(new InMemoryRoutes()).sessions();
        SessionStore wrapper = (SessionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SessionStore.class},
                (proxy, method, values) -> method.invoke(own, values));

        assertThat(StoreDefaults.ofWillDelay(own, Duration.ofSeconds(1))).isEmpty();
        assertThat(StoreDefaults.ofWillDelay(wrapper, Duration.ZERO)).isEmpty();
        assertThat(StoreDefaults.ofWillDelay(wrapper, Duration.ofSeconds(1)))
                .singleElement()
                .asString()
                .endsWith("drainWillDelaySeconds has no effect");
    }
}
