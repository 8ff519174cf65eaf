// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class QueueDirectoryTest {
    private final EmbeddedChannel timer = new EmbeddedChannel();
    private boolean hasLease = true;
    private final QueueDirectory directory = new QueueDirectory(
            Host.system(),
            new ClientDirectory() {
                @Override
                public CompletionStage<Optional<ClientDirectory.Found>> find(ClientId client) {
                    var entry = new ClientDirectory.Entry(client, 1, false, "other", 0, 0, 0);
                    return CompletableFuture.completedStage(
                            hasLease
                                    ? Optional.of(new ClientDirectory.Found(entry, SessionState.EMPTY))
                                    : Optional.empty());
                }

                @Override
                public CompletionStage<ClientDirectory.Page> list(
                        ClientDirectory.Selection selection, @Nullable String after, int most) {
                    return CompletableFuture.completedStage(new ClientDirectory.Page(List.of(), null));
                }
            },
            1);

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            timer.advanceTimeBy(1, TimeUnit.SECONDS);
            timer.runPendingTasks();
        }
    }

    @Test
    void waitsForTheLeaseOfAnOwnersGatewayThatIsNotReached() {
        CompletionStage<Boolean> connected = directory.isConnected("owner", gateway -> false, timer.eventLoop());
        pass(10);
        hasLease = false;
        pass(1);

        assertThat(connected).isCompletedWithValue(false);
    }

    @Test
    void anOwnerIsConnectedIfItsGatewayIsReachedOrKeepsItsLease() {
        assertThat(directory.isConnected("owner", "other"::equals, timer.eventLoop()))
                .isCompletedWithValue(true);

        CompletionStage<Boolean> connected = directory.isConnected("owner", gateway -> false, timer.eventLoop());
        pass(30);
        assertThat(connected).isCompletedWithValue(true);
    }
}
