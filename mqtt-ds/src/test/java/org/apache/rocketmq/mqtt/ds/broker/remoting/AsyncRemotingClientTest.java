// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests to a server that receives data but does not answer, as when the network is interrupted. */
final class AsyncRemotingClientTest {

    private static final int UNANSWERED = RequestCode.GET_BROKER_CONFIG;
    private static final int ANSWERED = RequestCode.GET_BROKER_RUNTIME_INFO;

    private final ScriptedServer server = new ScriptedServer().endsAt(1);
    private final List<String> closed = new CopyOnWriteArrayList<>();
    private final AsyncRemotingClient client = new AsyncRemotingClient(
            Host.system(), Network.system(), List.of(server.address()), TestSettings.OPEN.credentials(), closed::add);

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void reconnectsToABrokerThatStoppedAnswering() {
        await().atMost(60, SECONDS).until(() -> {
            var _ = answers(server.address(), UNANSWERED);
            return server.connections() == 2;
        });
        assertThat(closed).contains(server.address());
    }

    @Test
    void reconnectsToANameServerThatStoppedAnswering() {
        await().atMost(60, SECONDS).until(() -> {
            var _ = answers(null, UNANSWERED);
            return server.connections() == 2;
        });
    }

    @Test
    void keepsTheConnectionIfOtherRequestsAreAnswered() {
        for (int i = 0; i < 4; i++) {
            assertThat(answers(server.address(), UNANSWERED)).isFalse();
            assertThat(answers(server.address(), ANSWERED)).isTrue();
        }
        assertThat(server.connections()).isEqualTo(1);
        assertThat(closed).isEmpty();
    }

    /** A returning fleet can leave thousands of requests waiting. */
    @Test
    void opensNoConnectionForRequestsAfterItsEnd() {
        client.close();

        assertThat(client.call(server.address(), ANSWERED, null))
                .failsWithin(0, SECONDS)
                .withThrowableThat()
                .withMessageContaining("this gateway stops");
        assertThat(server.connections()).isZero();
    }

    @Test
    void countsRequestsByTheirKind() {
        CountingMeters meters = new CountingMeters();
        try (AsyncRemotingClient counted = new AsyncRemotingClient(
                Host.system(),
                Network.system(),
                List.of(),
                TestSettings.OPEN.credentials(),
                new EventLoops(),
                AsyncRemotingClient.IDLE_MILLIS,
                closed::add,
                new RequestCounters(meters))) {
            for (int code : List.of(
                    ANSWERED, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE, RequestCode.PULL_MESSAGE)) {
                var _ = counted.call(server.address(), code, null);
            }
        }

        assertThat(meters.count("mqtt_broker_requests", "kind", "send")).isEqualTo(2);
        assertThat(meters.count("mqtt_broker_requests", "kind", "pull")).isOne();
        assertThat(meters.count("mqtt_broker_requests", "kind", "other")).isPositive();
    }

    private boolean answers(@Nullable String address, int code) {
        long timeout = code == ANSWERED ? 20_000 : 50;
        return client.call(address, code, null, null, timeout)
                .handle((response, fault) -> fault == null)
                .toCompletableFuture()
                .join();
    }
}
