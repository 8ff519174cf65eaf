// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.load.SessionChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * One client id of a {@link SharedGroup}.  It takes some time to handle
 * a message, so that it often has messages in flight when it leaves. Told by an event loop.
 */
final class SharedMember extends RovingClient {
    private static final int MOST_HANDLING_MILLIS = 50;
    private static final int RETRY_MILLIS = 1_000;
    private static final int NOT_ANSWERED = -1;

    private final Scene scene;
    private final SharedGroup.Kind kind;
    private final SharedGroupChecker checker;

    private final boolean clean;

    private volatile int granted = NOT_ANSWERED;

    /** On the thread of the run. */
    SharedMember(
            Scene scene,
            SharedGroup.Kind kind,
            SharedGroupChecker checker,
            Connect connect,
            Supplier<Connect> connects) {
        super(scene, connect.clientId(), connect.clean(), 1, attempt -> connects.get());
        this.scene = scene;
        this.kind = kind;
        this.checker = checker;

        this.clean = connect.clean();
        attempts.set(scene.between(0, scene.gateways.size()));
        mqtt.handlingFor(scene.between(0, MOST_HANDLING_MILLIS));
        mqtt.subscribe(kind.subscription(), kind.qos());
    }

    void connect() {
        subscribeIfRefused();
        mqtt.connect();
    }

    private void subscribeIfRefused() {
        if (isRefused()) {
            granted = NOT_ANSWERED;
            mqtt.subscribe(kind.subscription(), kind.qos());
        }
    }

    CompletableFuture<Void> leave(boolean withDisconnect) {
        return mqtt.leave(withDisconnect);
    }

    boolean isSubscribed() {
        return granted >= 0 && !isRefused();
    }

    boolean isRefused() {
        return granted >= SessionChecker.REFUSED;
    }

    @Override
    public void disconnected(String reason) {
        long now = System.nanoTime();
        checker.connectionEnded(name, now);
        if (clean) {
            checker.sessionEnded(name, now);
        }
        super.disconnected(reason);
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
                    "delivered", "client", name, "flow", stamp.flow(), "sequence", stamp.sequence(), "dup", dup);
        }
        checker.received(name, packetId, dup, stamp.flow(), stamp.sequence(), System.nanoTime());
    }

    @Override
    public void completed(int packetId) {
        checker.completed(name, packetId);
    }
}
