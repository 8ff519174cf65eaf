// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.apache.rocketmq.mqtt.bench.load.SessionChecker;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * A client with at most one subscription, each of whose connections is to the next gateway. It checks its session and
 * writes to the history; subclasses handle the messages. Told by the first event loop.
 */
class RovingClient implements SessionClient.Listener {
    private static final int WINDOW = 20;
    private static final int RETRY_MILLIS = 1_000;
    private static final int WITHHOLD_MILLIS = 1_000;

    enum Version {
        MQTT_3,
        MQTT_5,
        /** Two connections of one, then two of the other. */
        BOTH
    }

    final String name;
    final MqttClient mqtt;
    private final Scene scene;
    final SessionChecker session;
    final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean lacksSubscription;

    /** @param name its client id */
    RovingClient(Scene scene, String name, boolean clean, Version version) {
        this(scene, name, clean, WINDOW, attempt -> {
            Connect connect = scene.gateways.connect(name, Scene.KEEP_ALIVE_SECONDS, clean);
            boolean isMqtt5 = version == Version.MQTT_5 || (version == Version.BOTH && attempt / 2 % 2 == 0);
            return isMqtt5 ? connect.mqtt5(Versions.RECEIVE_MAXIMUM) : connect;
        });
    }

    /** @param connects gives the CONNECT for the attempt with a number */
    RovingClient(Scene scene, String name, boolean clean, int window, IntFunction<Connect> connects) {
        this.scene = scene;
        this.name = name;
        this.session = new SessionChecker(name, clean);
        this.mqtt = new MqttClient(
                scene.gateways, 0, attempts::incrementAndGet, () -> connects.apply(attempts.get()), window, this);
    }

    /** Before the first connection, or between two of a clean session. */
    final void subscribe(String filter, int qos) {
        lacksSubscription = true;
        mqtt.subscribeOnly(filter, qos);
    }

    final void connect(int firstGateway) {
        attempts.set(firstGateway);
        mqtt.connect();
    }

    final boolean isReady() {
        return session.connections() > 0 && !lacksSubscription;
    }

    /** Of the latest attempt to connect, from 1. */
    final int gateway() {
        return 1 + attempts.get() % scene.gateways.size();
    }

    /** Ends its connection from time to time, also with unacknowledged messages, until the scene stops. */
    final void keepMoving() {
        scene.later(
                0,
                () -> scene.later(scene.between(8_000, 20_000), () -> {
                    if (scene.between(0, 1) == 0) {
                        mqtt.withholdAcknowledgements();
                    }
                    scene.later(WITHHOLD_MILLIS, () -> mqtt.move(scene.between(0, 1) == 0));
                    keepMoving();
                }));
    }

    final List<String> faults() {
        return session.faults();
    }

    final void log(String event, String key, Object value) {
        scene.log.event(event, "client", name, "gateway", gateway(), key, value);
    }

    /** @return null, and a fault is noted, if the payload has none */
    final @Nullable Stamp stampOf(ByteBuf payload) {
        if (payload.readableBytes() != Stamp.BYTES) {
            violated("a message that nobody has published");
            return null;
        }
        Stamp stamp = Stamp.read(payload);
        if (scene.logMessages) {
            log("delivered", "message", stamp.toString());
        }
        return stamp;
    }

    @Override
    public void connected(boolean sessionPresent) {
        session.connected(sessionPresent);
        log("connected", "session_present", sessionPresent);
    }

    @Override
    public void disconnected(String reason) {
        log("disconnected", "reason", reason);
    }

    @Override
    public final void failed(String reason) {
        session.failed();
    }

    /** A clean session subscribes again with its next connection. */
    @Override
    public void subscribed(String filter, int code) {
        lacksSubscription = code >= SessionChecker.REFUSED;
        session.subscribed(filter, scene.mayRefuse() ? 0 : code);
        log(lacksSubscription ? "refused" : "subscribed", "filter", filter);
        if (lacksSubscription) {
            var _ = scene.gateways.loop(0).schedule(() -> mqtt.move(true), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public final void violated(String how) {
        session.violated(how);
        log("violated", "how", how);
    }
}
