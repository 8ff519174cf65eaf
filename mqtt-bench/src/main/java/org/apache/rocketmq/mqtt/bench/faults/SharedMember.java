// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.load.SessionChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * One client id of a {@link SharedGroup}. Each of its connections is to the next gateway. It takes some time to handle
 * a message, so that it often has messages in flight when it leaves. Told by an event loop.
 */
final class SharedMember implements SessionClient.Listener {
    private static final int MOST_HANDLING_MILLIS = 50;
    private static final int RETRY_MILLIS = 1_000;
    private static final int NOT_ANSWERED = -1;

    private final Scene scene;
    private final SharedGroup.Kind kind;
    private final SharedGroupChecker checker;
    private final String clientId;
    private final boolean clean;
    private final SessionChecker session;
    private final AtomicInteger attempts;
    private final MqttClient client;
    private volatile int granted = NOT_ANSWERED;

    /** On the thread of the run. */
    SharedMember(
            Scene scene,
            SharedGroup.Kind kind,
            SharedGroupChecker checker,
            Connect connect,
            Supplier<Connect> connects) {
        this.scene = scene;
        this.kind = kind;
        this.checker = checker;
        this.clientId = connect.clientId();
        this.clean = connect.clean();
        this.session = new SessionChecker(clientId, clean);
        this.attempts = new AtomicInteger(scene.between(0, scene.gateways.size()));
        this.client = new MqttClient(scene.gateways, 0, attempts::incrementAndGet, connects, 1, this)
                .handlingFor(scene.between(0, MOST_HANDLING_MILLIS));
        client.subscribe(kind.subscription(), kind.qos());
    }

    void connect() {
        subscribeIfRefused();
        client.connect();
    }

    private void subscribeIfRefused() {
        if (isRefused()) {
            granted = NOT_ANSWERED;
            client.subscribe(kind.subscription(), kind.qos());
        }
    }

    CompletableFuture<Void> leave(boolean withDisconnect) {
        return client.leave(withDisconnect);
    }

    boolean isSubscribed() {
        return granted >= 0 && !isRefused();
    }

    boolean isRefused() {
        return granted >= SessionChecker.REFUSED;
    }

    List<String> faults() {
        return session.faults();
    }

    private void log(String event, String name, Object value) {
        int gateway = 1 + attempts.get() % scene.gateways.size();
        scene.log.event(event, "client", clientId, "gateway", gateway, name, value);
    }

    @Override
    public void connected(boolean sessionPresent) {
        session.connected(sessionPresent);
        log("connected", "session_present", sessionPresent);
    }

    @Override
    public void disconnected(String reason) {
        long now = System.nanoTime();
        checker.connectionEnded(clientId, now);
        if (clean) {
            checker.sessionEnded(clientId, now);
        }
        log("disconnected", "reason", reason);
    }

    @Override
    public void failed(String reason) {
        session.failed();
    }

    @Override
    public void subscribed(String filter, int code) {
        granted = code;
        session.subscribed(filter, scene.mayRefuse() ? 0 : code);
        log(isRefused() ? "refused" : "subscribed", "code", code);
        if (isRefused()) {
            scene.later(RETRY_MILLIS, this::subscribeIfRefused);
        }
    }

    @Override
    public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
        if (qos != kind.qos() || retained || payload.readableBytes() < Stamp.BYTES) {
            violated("a message of QoS " + qos + (retained ? " with RETAIN" : "") + " (expected: QoS " + kind.qos()
                    + ")");
            return;
        }
        Stamp stamp = Stamp.read(payload);
        if (scene.logMessages) {
            scene.log.event(
                    "delivered", "client", clientId, "flow", stamp.flow(), "sequence", stamp.sequence(), "dup", dup);
        }
        checker.received(clientId, packetId, dup, stamp.flow(), stamp.sequence(), System.nanoTime());
    }

    @Override
    public void completed(int packetId) {
        checker.completed(clientId, packetId);
    }

    @Override
    public void violated(String how) {
        session.violated(how);
        log("violated", "how", how);
    }
}
