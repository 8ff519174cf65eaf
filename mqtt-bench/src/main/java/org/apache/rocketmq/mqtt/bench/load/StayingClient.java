// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;

/** A client whose connection must last until it leaves. Subclasses handle the messages. Told by its event loop. */
abstract class StayingClient implements SessionClient.Listener {

    final String id;
    final MqttClient mqtt;

    private final ContinuityChecker checker;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile String failure = "no answer";

    /** The end of its connection is no fault meanwhile. */
    volatile boolean leaving;

    StayingClient(MqttServers servers, int index, Connect connect, int window, ContinuityChecker checker) {
        this.id = connect.clientId();
        this.checker = checker;
        this.mqtt = new MqttClient(servers, index, () -> index, () -> connect, window, this);
    }

    /** At least once, before it connects. */
    final void subscribe(String filter) {
        unanswered.incrementAndGet();
        mqtt.subscribe(filter, 2);
    }

    final boolean isReady() {
        return unanswered.get() <= 0;
    }

    final String failure() {
        return failure;
    }

    /** Returns when their connections have ended. */
    static void leave(List<? extends StayingClient> clients, boolean withDisconnect) {
        clients.forEach(client -> client.leaving = true);
        clients.stream()
                .map(client -> client.mqtt.leave(withDisconnect))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void failed(String reason) {
        failure = reason;
    }

    @Override
    public void subscribed(String filter, int granted) {
        if (granted >= SessionChecker.REFUSED) {
            checker.found("subscriptions refused", filter);
        }
        unanswered.decrementAndGet();
    }

    @Override
    public final void disconnected(String reason) {
        if (!leaving) {
            checker.disconnected(id, reason);
        }
    }

    @Override
    public final void acknowledged(Publish message) {
        checker.deliveries.acknowledged(message.stamp().flow(), message.stamp().sequence());
    }

    @Override
    public final void withdrawn(Publish message, String reason) {
        checker.deliveries.withdrawn(message.stamp().flow());
        checker.found("messages " + reason, id);
    }

    @Override
    public final void violated(String how) {
        checker.found("times " + how.replaceAll("packet id \\d+", "a packet id"), id);
    }
}
