// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.WholeGateway;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;

/** A real front with one event loop before a {@link WholeGateway}. */
public final class ObservedFront implements WholeGateway, AutoCloseable {
    private static final int LOOP_ROUNDS = 5;
    /** A move passes the link four times, and the answers of its session follow. */
    private static final int PASSES = 3;

    private static final int PATIENCE_SECONDS = 30;

    private final CountingMeters meters = new CountingMeters();
    private final WholeGateway gateway;
    private final BooleanSupplier hasDepartures;
    private final Front front;

    public ObservedFront(WholeGateway gateway, String link, String secret, BooleanSupplier hasDepartures) {
        this.gateway = gateway;
        this.hasDepartures = hasDepartures;
        TestSettings clients = TestSettings.defaults();
        clients.eventLoops = 1;
        clients.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0));
        front = new Front(
                Host.system(),
                Network.system(),
                new FrontSettings(clients.build(), List.of(link), new LinkSecurity(secret, null, AlsoAccepted.NOTHING)),
                meters);
        front.start();
        runUntil(() -> front.readyGateways() == 1);
    }

    public long moves() {
        return meters.count("mqtt_front_moves");
    }

    @Override
    public SocketChannel connect() throws IOException {
        long before = meters.gauge("mqtt_front_connections");
        SocketChannel socket = SocketChannel.open(front.addresses().get("mqtt"));
        runUntil(() -> meters.gauge("mqtt_front_connections") > before);
        return socket;
    }

    @Override
    public void awaitIdle() {
        runUntil(() -> {
            long before = moves();
            for (int pass = 0; pass < PASSES; pass++) {
                gateway.awaitIdle();
                if (hasDepartures.getAsBoolean()) {
                    return false;
                }
                runLoop();
            }
            return moves() == before;
        });
    }

    private void runUntil(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        for (runLoop(); !condition.getAsBoolean(); runLoop()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("the front does not get on: " + front.status());
            }
        }
    }

    private void runLoop() {
        WholeGateway.runLoop(front.workers, LOOP_ROUNDS).join();
    }

    @Override
    public void store(Message message) {
        gateway.store(message);
    }

    @Override
    public List<Message> takeStored() {
        return gateway.takeStored();
    }

    @Override
    public void clear() {
        awaitIdle();
        gateway.clear();
    }

    @Override
    public void close() {
        front.close();
    }
}
