// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker with RocketMQ's default settings: alone, with a second broker that has light queues, and restarted with
 * other settings.
 */
@Tag("slow")
final class BrokerWithoutLightQueuesTest {

    private final InMemoryRoutes routes = new InMemoryRoutes();

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @TempDir
    private Path folder;

    @Test
    void storesDeviceMessagesOnlyOnBrokersWithLightQueues() throws Exception {
        EmbeddedProcess withDefaults =
                open.add(new EmbeddedProcess(folder.resolve("a"), "enableLmq=false", "enableMultiDispatch=false"));
        withDefaults.start();
        DataServer server = server(withDefaults);

        assertThat(server.hasLightQueues()).isFalse();
        assertThat(server.findings()).extracting(Finding::key).containsExactly("enableLmq", "enableMultiDispatch");
        assertThatThrownBy(() -> done(server.queues().startPoint(new TopicFilter("t/#"))))
                .hasMessageContaining("enableLmq=false (expected: true)");
        done(append(server, "t/0", "for backend services"));

        EmbeddedProcess withLightQueues = open.add(withDefaults.joined(folder.resolve("b"), "broker-b"));
        withLightQueues.start();
        await().atMost(30, SECONDS).until(server::hasLightQueues);
        Subscriber subscriber = open.add(Subscriber.to("t/#", routes, server));
        List<String> sent = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        for (String each : sent) {
            done(append(server, "t/" + each, each));
        }
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyInAnyOrderElementsOf(sent));

        withDefaults.kill();
        withDefaults.set("enableLmq=true");
        withDefaults.set("enableMultiDispatch=true");
        withDefaults.start();
        await().atMost(90, SECONDS)
                .untilAsserted(() -> assertThat(server.findings()).isEmpty());
    }

    private DataServer server(EmbeddedProcess rocketMq) {
        ThreadScheduler scheduler = open.add(new ThreadScheduler("test-scheduler"));
        InMemoryMetadata metadata = new InMemoryMetadata(routes);
        DataServer server = open.add(new DataServer(
                new TestSettings(rocketMq.namesrvAddr())
                        .refreshInterval(Duration.ofMillis(500))
                        .build(),
                TestSettings.singleNode(routes, metadata, metadata),
                scheduler,
                new PauseDetector(),
                Tracer.NONE,
                new CountingMeters()));
        server.start(Duration.ofSeconds(20));
        return server;
    }

    private static CompletionStage<Void> append(DataServer server, String topic, String text) {
        return server.store()
                .append(new Message(
                        new TopicName(topic),
                        Payload.ofUtf8(text),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("publisher")));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
