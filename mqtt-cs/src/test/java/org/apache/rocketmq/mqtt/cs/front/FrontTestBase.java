// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.api.AfterEach;

/** A front with one event loop before {@link EchoGateway}s. No buffer may remain after a test. */
abstract class FrontTestBase {
    // A test in another process can get the port of a stopped gateway, and must not accept its front.
    static final LinkSecurity SECRET = new LinkSecurity(UUID.randomUUID().toString(), null, AlsoAccepted.NOTHING);

    final CountingMeters meters = new CountingMeters();
    final TestSettings settings = TestSettings.defaults();
    Network network = Network.system();
    long bufferBytes = 64 << 20;
    Duration closeTimeout = Duration.ofMillis(100);

    private final long memoryBefore = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        assertThat(PooledByteBufAllocator.DEFAULT.pinnedDirectMemory()).isLessThanOrEqualTo(memoryBefore);
    }

    <T extends AutoCloseable> T with(T resource) {
        open.push(resource);
        return resource;
    }

    EchoGateway gateway() {
        return with(new EchoGateway(SECRET));
    }

    Front front(EchoGateway... gateways) {
        return front(
                SECRET,
                Arrays.stream(gateways).map(each -> each.address.getPort()).toList());
    }

    Front front(LinkSecurity security, List<Integer> ports) {
        settings.eventLoops = 1;
        settings.closeTimeout = closeTimeout;
        settings.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0));
        List<String> gateways = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        Front front = with(new Front(
                Host.system(), network, new FrontSettings(settings.build(), gateways, security), meters, bufferBytes));
        front.start();
        return front;
    }

    RawClient socket(Front front) throws IOException {
        return with(new RawClient(front.addresses().values().iterator().next(), 32 << 10));
    }

    /** Returns a client that has a stream, after one byte. */
    RawClient client(Front front) throws IOException {
        RawClient client = socket(front);
        assertEcho(client);
        return client;
    }

    static void assertEcho(RawClient client) throws IOException {
        client.send(Bytes.bytes(1));
        assertThat(client.receive(1)).isEqualTo("01");
    }

    static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    static FutureTask<Void> sendInBackground(RawClient client, byte[] bytes) {
        FutureTask<Void> sent = new FutureTask<>(() -> {
            client.send(bytes);
            return null;
        });
        new Thread(sent).start();
        return sent;
    }

    static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    long waiting() {
        return meters.gauge("mqtt_front_waiting");
    }

    long closed(String reason) {
        return meters.count("mqtt_front_closed", "reason", reason);
    }
}
