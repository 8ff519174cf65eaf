// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What waits for receivers that acknowledge nothing. The window of a queue has 200 messages. */
final class UnreadTest {

    private static final ClientId CLIENT = new ClientId("c");
    private static final BacklogCounter UNUSED = (query, effort) -> {
        throw new AssertionError("the memory has all messages");
    };

    private final FakePorts fakes = new FakePorts(1, 200);
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient client = gateway.connect("c");

    @AfterEach
    void close() {
        gateway.close();
    }

    private void store(int messages) {
        IntStream.range(0, messages).forEach(i -> gateway.store("a/" + i % 2, "m", 1));
    }

    private Unread unread() {
        return Objects.requireNonNull(
                gateway.survey(all -> all.unread(List.of(CLIENT))).get(CLIENT));
    }

    private static Count count(Unread unread, BacklogCounter counter) {
        return unread.count(counter, BacklogCounter.Effort.LIVE)
                .toCompletableFuture()
                .join()
                .messages();
    }

    private static BacklogCounter finding(Count messages) {
        return (query, effort) -> CompletableFuture.completedStage(BacklogCount.of(messages));
    }

    @Test
    void theMemoryCountsOverlappingFiltersExactly() {
        client.subscribe("a/#", 1);
        client.subscribe("+/1", 1);
        assertThat(count(unread(), UNUSED)).isEqualTo(Count.ZERO);

        store(150);

        int sent = client.payloads().size();
        assertThat(sent).isLessThan(150);
        assertThat(count(unread(), UNUSED)).isEqualTo(Count.exactly(150 - sent));
    }

    @Test
    void theBrokersCountWhatHasLeftTheMemory() {
        client.subscribe("a/#", 1);
        store(1_000);

        assertThat(count(unread(), finding(Count.exactly(968)))).isEqualTo(Count.exactly(968));
        assertThat(count(unread(), finding(Count.UNKNOWN))).isEqualTo(new Count(200, Count.OPEN));
    }

    @Test
    void theMetricsOfGroupsSayWhenTheyAreALowerBound() {
        client.send(Bytes.subscribe(1, "$share/g/a/#", 1));
        store(1_000);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(gateway.gauge("mqtt_shared_backlog")).isEqualTo(200);
        assertThat(gateway.gauge("mqtt_shared_backlog_inexact")).isOne();
        assertThat(gateway.groups()).singleElement().asString().contains("backlog>=200");

        long unread = 1_000 - gateway.gauge("mqtt_shared_unfinished");
        Long total = gateway.survey(all -> all.backlog(finding(Count.exactly(unread))));

        assertThat(total).isEqualTo(1_000);
        assertThat(gateway.gauge("mqtt_shared_backlog")).isEqualTo(unread);
        assertThat(gateway.gauge("mqtt_shared_backlog_inexact")).isZero();
    }
}
