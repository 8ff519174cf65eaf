// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.jspecify.annotations.Nullable;

/** A client of the RocketMQ SDK in the place of an MQTT client. It shares its connections, so it is connected at once. */
class SdkClient implements SessionClient {

    final Listener events;
    private final Consumer<String> onSubscribe;
    private final Map<String, Integer> filters = new ConcurrentHashMap<>();

    /** @param onSubscribe is told each filter, and passes its messages to the listener from then on */
    SdkClient(Listener events, Consumer<String> onSubscribe) {
        this.events = events;
        this.onSubscribe = onSubscribe;
    }

    /** Passes a message of a consumer on, if it has a subscriber. */
    static void deliver(MessageExt message, @Nullable Listener subscriber) {
        if (subscriber != null) {
            subscriber.received(0, 1, false, false, Unpooled.wrappedBuffer(message.getBody()));
        }
    }

    final void failed(Publish message, Throwable cause) {
        events.withdrawn(message, cause.toString());
        events.violated("failed to send: " + cause);
    }

    @Override
    public final void connect() {
        events.connected(false);
        filters.forEach(events::subscribed);
    }

    @Override
    public final void subscribe(String filter, int qos) {
        filters.put(filter, qos);
        onSubscribe.accept(filter);
    }

    /** A subscriber has nothing to publish. */
    @Override
    public void publish(Supplier<@Nullable Publish> next, int most) {}

    @Override
    public CompletableFuture<Void> disconnect() {
        return CompletableFuture.completedFuture(null);
    }
}
