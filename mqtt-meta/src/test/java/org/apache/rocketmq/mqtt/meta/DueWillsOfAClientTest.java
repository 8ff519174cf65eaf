// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Granted;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new connection learns which wills must precede its messages. */
final class DueWillsOfAClientTest {

    private static final Will WILL = new Will(new TopicName("t"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false);

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @Test
    void claimNamesEachWillOfItsClientUntilItIsPublished() throws Exception {
        try (Metadata node = start()) {
            Granted first = claim(node, "car");
            Granted second = claim(node, "car");
            Granted third = claim(node, "car");
            assertThat(first.dueWills()).isEmpty();
            assertThat(third.dueWills()).containsExactly(epochOf(first), epochOf(second));
            assertThat(claim(node, "another").dueWills()).isEmpty();

            done(node.wills().published(overtakenBy(second)));

            assertThat(claim(node, "car").dueWills()).containsExactly(epochOf(second), epochOf(third));
        }
    }

    @Test
    void waitEndsWhenTheWillIsPublishedOrDiscarded() throws Exception {
        try (Metadata node = start()) {
            WillStore wills = node.wills();
            Granted first = claim(node, "car");
            Granted second = claim(node, "car");
            Granted third = claim(node, "car");
            CompletionStage<Void> ofFirst = wills.whenNotDue(first.claimed().claim());
            CompletableFuture<Void> ofSecond =
                    wills.whenNotDue(second.claimed().claim()).toCompletableFuture();

            done(node.wills().published(overtakenBy(second)));
            done(ofFirst);
            assertThat(ofSecond).isNotDone();

            done(wills.discard(overtakenBy(third).claim()));
            done(ofSecond);
        }
    }

    private Metadata start() throws Exception {
        Metadata node = Metadata.embedded(MetaSettings.alone(directory), "node-1", "", new CountingMeters(), scheduler);
        node.start(Duration.ofSeconds(60));
        return node;
    }

    private static Granted claim(Metadata node, String id) throws Exception {
        ClientId client = new ClientId(id);
        ClaimRequest request = new ClaimRequest(client, true, 0, WILL, Map.of());
        return (Granted) done(node.sessions()
                .claim(request, new Person(client, "", "127.0.0.1"), SessionStore.ANY_EPOCH, () -> true));
    }

    private static long epochOf(Granted granted) {
        return granted.claimed().claim().epoch();
    }

    private static DueWill overtakenBy(Granted granted) {
        return Objects.requireNonNull(granted.claimed().overtaken());
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
    }
}
