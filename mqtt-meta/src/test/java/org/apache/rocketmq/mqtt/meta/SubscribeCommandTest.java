// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for the new subscriptions of a stored session, and for their routes. */
final class SubscribeCommandTest {

    private static final TopicFilter FILTER = new TopicFilter("a");
    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ofMinutes(1), 100_000);

    @Test
    void takesOneCommand(@TempDir Path directory) throws IOException, InterruptedException {
        CountingMeters meters = new CountingMeters();
        MetaSettings settings = MetaSettings.alone(directory).with(TIMING);
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Metadata metadata = Metadata.embedded(settings, "node-1", "", meters, scheduler)) {
            metadata.start(Embedded.PATIENCE);
            Claim claim = done(metadata.sessions().claim(Claims.of(new ClientId("c"), false, null)))
                    .claim();
            SessionChange subscribed =
                    new SessionChange.Subscribed(FILTER, Qos.AT_LEAST_ONCE, new QueueName("q"), StartPoint.EARLIEST);

            done(metadata.sessions().write(claim, List.of(subscribed)));
            done(metadata.routes().add(FILTER));

            assertThat(Stream.of("Subscribe", "WriteSession", "AddRoutes")
                            .map(kind -> meters.count("mqtt_meta_commands", "kind", kind)))
                    .containsExactly(1L, 0L, 0L);
            done(metadata.sessions().write(claim, List.of(new SessionChange.Unsubscribed(FILTER, new QueueName("q")))));
            done(metadata.sessions().claim(Claims.of(new ClientId("other"), true, null))); // waits for the routes
            assertThat(metadata.routes().mayHave(FILTER))
                    .as("route of the node")
                    .isTrue();
        }
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
