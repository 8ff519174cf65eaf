// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ClientEventListenersTest {

    static List<Method> events() {
        return Stream.of(ClientEvents.class.getDeclaredMethods())
                .filter(method -> method.getReturnType() == void.class)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("events")
    void eachListenerGetsEachKindOfEvent(Method event) throws ReflectiveOperationException {
        List<Method> received = new ArrayList<>();
        ClientEvents listener = (ClientEvents) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClientEvents.class},
                (proxy, method, values) -> received.add(method));
        Object[] arguments = Stream.of(event.getParameterTypes())
                .map(type -> type == boolean.class ? Boolean.TRUE : null)
                .toArray();

        event.invoke(ClientEventListeners.of(listener, listener), arguments);

        assertThat(received).containsExactly(event, event);
    }

    @Test
    void eventsAreUsedIfOneListenerUsesThem() {
        ClientEvents using = new ClientEvents() {
            @Override
            public boolean areUsed() {
                return true;
            }

            @Override
            public void add(ClientEvent event) {}
        };

        assertThat(ClientEventListeners.of(ClientEvents.UNUSED).areUsed()).isFalse();
        assertThat(ClientEventListeners.of(ClientEvents.UNUSED).areSubscriptionsUsed())
                .isFalse();
        assertThat(ClientEventListeners.of(ClientEvents.UNUSED, using).areUsed())
                .isTrue();
        assertThat(ClientEventListeners.of(ClientEvents.UNUSED, using).areSubscriptionsUsed())
                .isTrue();
    }
}
