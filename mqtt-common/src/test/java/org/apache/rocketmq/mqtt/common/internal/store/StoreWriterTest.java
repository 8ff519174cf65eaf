// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which queues a store is told, by the names that sessions of RocketMQ have stored too. The kit covers the rest of the class. */
final class StoreWriterTest {

    private final List<Store.Write> writes = new ArrayList<>();
    private final Store store = (Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                writes.add((Store.Write) arguments[0]);
                return CompletableFuture.completedStage(null);
            });

    @ParameterizedTest
    @CsvSource({
        "a/p2p/c, false, %LMQ%a%#% %LMQ%%p2p%c%",
        "a/p2p/c, true, %LMQ%%p2p%c%",
        "a/p2p/unknown, true, ''",
        "$reply/$api/1, false, %LMQ%~e%~24reply%~24api%+",
        "$reply/p2p/c, false, ''"
    })
    void keepsPrivateMessagesAndAnswersFromSubscribers(String topic, boolean hasPrivateP2p, String queues) {
        InMemoryRoutes routes = new InMemoryRoutes();
        List.of(new TopicFilter("a/#"), new TopicFilter("$reply/#"), SpecialTopics.ALL_API_ANSWERS)
                .forEach(routes::add);
        routes.addPeer(new ClientId("c"));
        StoreWriter writer = new StoreWriter(
                store, routes, hasPrivateP2p, () -> true, Tracer.NONE, new CountingMeters(), Host.system());

        assertThat(writer.append(new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)))
                .isCompleted();

        assertThat(writes.stream()
                        .flatMap(write -> write.queues().stream())
                        .map(QueueName::value)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(queues);
    }
}
