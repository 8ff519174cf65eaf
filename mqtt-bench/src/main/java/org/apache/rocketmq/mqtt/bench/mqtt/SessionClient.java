// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client that connects again by itself and resumes its session as MQTT says. Any thread may call it. */
public interface SessionClient {
    /** Told one call at a time, on a thread of the client. */
    interface Listener {
        /** CONNACK 0 has arrived. */
        default void connected(boolean sessionPresent) {}

        /** A connection for which {@link #connected} was called has ended. */
        default void disconnected(String reason) {}

        /** An attempt to connect has failed. */
        default void failed(String reason) {}

        /** @param granted QoS, or a code from 0x80 on for a refusal */
        default void subscribed(String filter, int granted) {}

        /** PUBACK or PUBCOMP has arrived; at QoS 0, the message was written. */
        default void acknowledged(Publish message) {}

        /**
         * The client took the message, but will never publish it, or the server of MQTT 5.0 has refused to store it.
         */
        default void withdrawn(Publish message, String reason) {}

        /** Precedes {@link #received} in the load program's own client. Valid during the call; empty with an alias. */
        default void topic(ByteBuf topic) {}

        /**
         * A PUBLISH has arrived. One of QoS 2 is reported once, as far as its packet id tells.
         *
         * @param packetId 0 at QoS 0
         * @param payload valid during the call
         */
        default void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {}

        /** The client sends PUBACK for a message, or PUBCOMP for the first time. */
        default void completed(int packetId) {}

        /** PINGRESP has arrived for a PINGREQ that was written then, by {@link System#nanoTime()}. */
        default void answered(long askedNanos) {}

        /** The server broke the protocol. */
        void violated(String how);
    }

    /** Connects, and again after each end of the connection, until {@link #disconnect()}. */
    void connect();

    /** The subscription is sent again whenever the server does not have it. */
    void subscribe(String filter, int qos);

    /**
     * Publishes messages as long as there is a connection and room in flight.
     *
     * @param next gives the next message, or null if there is none now
     * @param most how many messages to ask for
     */
    void publish(Supplier<@Nullable Publish> next, int most);

    /** Ends the connection with DISCONNECT and stays away. Unacknowledged messages are kept. */
    CompletableFuture<Void> disconnect();
}
