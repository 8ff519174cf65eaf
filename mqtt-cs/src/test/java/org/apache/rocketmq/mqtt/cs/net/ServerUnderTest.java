// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.guard.OverloadMonitor;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;

/** A server on free local ports, with the other modules in memory. Nothing may remain when it is closed. */
final class ServerUnderTest implements Closeable {

    final FakePorts fakes = new FakePorts();
    /** The credentials of the clients, in order of arrival. */
    final List<Credentials> seen = new CopyOnWriteArrayList<>();

    final List<RefusedConnection> refused = new CopyOnWriteArrayList<>();

    private final long memoryBefore = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
    private final List<Closeable> open = new ArrayList<>();
    private final TestServer server;

    ServerUnderTest(Listener... listeners) {
        this(TestSettings.defaults(), listeners);
    }

    ServerUnderTest(TestSettings settings, Listener... listeners) {
        this(settings, fakes -> {}, listeners);
    }

    ServerUnderTest(TestSettings settings, Consumer<FakePorts> changes, Listener... listeners) {
        fakes.authenticator = credentials -> {
            seen.add(credentials);
            return CompletableFuture.completedStage(new Accepted("somebody"));
        };
        changes.accept(fakes);
        server = new TestServer(
                settings.with(s -> {
                            s.eventLoops = 2;
                            s.listeners = List.of(listeners);
                        })
                        .build(),
                fakes.ports(),
                TestGateway.devices(fakes));
        server.mqtt.observe(new TrafficObserver() {
            @Override
            public void refused(RefusedConnection connection) {
                refused.add(connection);
            }

            @Override
            public void published(TopicName topic, ClientId publisher) {}
        });
        server.start();
    }

    InetSocketAddress address(String listener) {
        return Objects.requireNonNull(server.mqtt.addresses().get(listener), listener);
    }

    List<Channel> channels() {
        return server.mqtt.connections.all();
    }

    InetSocketAddress acceptFronts(LinkSecurity security) {
        return server.mqtt.acceptFronts(new InetSocketAddress("127.0.0.1", 0), security, () -> true);
    }

    OverloadMonitor overload() {
        return server.mqtt.node.overload();
    }

    void drainWhile(BooleanSupplier isWanted) {
        server.mqtt.clients().drain(isWanted);
    }

    <T extends Closeable> T with(T client) {
        open.add(client);
        return client;
    }

    long faults(String kind) {
        return fakes.meters.count("mqtt_protocol_errors", "reason", kind);
    }

    long connects(String result) {
        return fakes.meters.count("mqtt_connects", "result", result);
    }

    long memory() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() - memoryBefore;
    }

    void stop() {
        server.close();
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
        server.close();
        await().until(() -> memory() <= 0);
        assertThat(fakes.routes.isEmpty()).isTrue();
        assertThat(fakes.metadata.size()).isZero();
        assertThat(fakes.meters.gauge("mqtt_connections")).isZero();
        assertThat(connects("internal_error")).isZero();
        assertThat(fakes.meters.count("mqtt_disconnects", "reason", "internal_error"))
                .isZero();
    }
}
