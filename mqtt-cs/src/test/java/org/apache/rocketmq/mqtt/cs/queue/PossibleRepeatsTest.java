// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PossibleRepeatsTest {
    private final CompletableFuture<StartPoint> later = new CompletableFuture<>();
    private final PossibleRepeats repeats = new PossibleRepeats(
            new StartPoint(Map.of("b", 100L, "silent", StartPoint.UNKNOWN)),
            new ChannelOwner(new EmbeddedChannel()),
            () -> later);

    private boolean includes(String broker, long position) {
        return repeats.includes(new Delivery.Queued(new QueueName("q"), broker, 0, position));
    }

    @Test
    void includesTheMessagesBeforeTheEndOfTheLog() {
        assertThat(includes("b", 99)).isTrue();
        assertThat(includes("b", 100)).isFalse();
    }

    @Test
    void areNotOverWhileABrokerHasNotToldItsEnd() {
        assertThat(includes("silent", 500)).isTrue();
        assertThat(repeats.areOver(ends -> true)).isFalse();

        later.complete(new StartPoint(Map.of("b", 900L, "silent", 600L)));

        assertThat(repeats.areOver(ends -> ends.at("silent") == 600)).isTrue();
        assertThat(repeats.areOver(ends -> false)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"silent", "unknown"})
    void includesAllMessagesOfABrokerUntilItTellsItsEnd(String broker) {
        assertThat(includes(broker, 500)).isTrue();

        later.complete(new StartPoint(Map.of("b", 900L, broker, 600L)));

        assertThat(includes(broker, 599)).isTrue();
        assertThat(includes(broker, 600)).isFalse();
        assertThat(includes("b", 100)).isFalse();
    }
}
