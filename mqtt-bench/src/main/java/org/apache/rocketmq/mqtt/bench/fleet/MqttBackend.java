// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.mqtt.FleetClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/** A backend service that is an MQTT client, and tries one node after another. Any thread may send. */
final class MqttBackend extends FleetClient<MqttClient> {
    private static final String ID = MessageChecker.BACKEND;
    private static final int WINDOW = 64;
    private static final int QOS = 2;

    private final Checks checks;
    private final Queue<Publish> waiting = new ConcurrentLinkedQueue<>();

    // owned by the event loop
    private final Set<Stamp> inFlight = new HashSet<>();
    private int attempts;
    private Crashes.@Nullable Link link;

    MqttBackend(MqttServers servers, Checks checks) {
        super(ID);
        this.checks = checks;
        use(new MqttClient(servers, 0, () -> nextNode(servers), () -> servers.connect(ID, 60, false), WINDOW, this));
    }

    private int nextNode(MqttServers servers) {
        int node = attempts++ % servers.size();
        link = checks.crashes().linkTo(node);
        return node;
    }

    /** Returns when it gets the reports and wills of these devices. */
    void start(List<DeviceType> types) throws IOException {
        for (DeviceType type : types) {
            subscribe(type.topic("+", Device.REPORTS), QOS);
            subscribe(type.topic("+", Device.WILLS), QOS);
        }
        connect();
        Wait.until("the backend has subscribed", this::isReady);
    }

    void send(Publish message) {
        waiting.add(message);
        sendWaiting();
    }

    private void sendWaiting() {
        mqtt().publish(this::nextWaiting, WINDOW);
    }

    private @Nullable Publish nextWaiting() {
        Publish message = waiting.poll();
        if (message != null) {
            inFlight.add(message.stamp());
        }
        return message;
    }

    @Override
    protected void onConnected(boolean sessionPresent) {
        if (wasAccepted() && !sessionPresent) {
            checks.history().finding(ID, Device.WRONG_SESSION, "false");
        }
        sendWaiting();
    }

    @Override
    protected void onSubscribed(String filter, int granted) {
        if (granted != QOS) {
            checks.history().finding(ID, Checks.REFUSED, filter + ": code " + granted);
        }
    }

    @Override
    public void acknowledged(Publish message) {
        inFlight.remove(message.stamp());
        checks.messages().acknowledged(message);
        sendWaiting();
    }

    @Override
    public void withdrawn(Publish message, String reason) {
        inFlight.remove(message.stamp());
        checks.history().finding(ID, Checks.REFUSED, message.topic() + ": " + reason);
        sendWaiting();
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        Stamp stamp = checks.stampOf(ID, payload);
        if (stamp != null) {
            checks.arrivedAtBackend(stamp, qos, dup);
            Objects.requireNonNull(link).delivered(ID, stamp, System.nanoTime());
        }
    }

    @Override
    public void disconnected(String reason) {
        inFlight.forEach(checks.messages()::resent);
        if (!Objects.requireNonNull(link).isHit()) {
            checks.history().finding(ID, ConnectionChecker.DISCONNECTED, reason);
        }
    }

    @Override
    public void violated(String how) {
        checks.history().finding(ID, Checks.VIOLATED, how);
    }
}
