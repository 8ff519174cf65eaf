// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** Told what happens to {@link LoadClients}, on their threads. */
public interface ClientObserver {
    /**
     * @param event connected, subscribed, refused (a subscription), withdrawn (a message), disconnected, or how the
     *     server broke the protocol
     * @param details names and values by turns
     */
    default void connection(String client, String event, Object... details) {}

    /** Whether the server may refuse a subscription now, because a process that it needs does not answer in time. */
    default boolean mayRefuse() {
        return false;
    }

    /** @param event published (without the client), acknowledged, or delivered to this client for the first time */
    default void message(String client, String event, Stamp stamp) {}

    /** A message of QoS 1 has arrived, for the first time or again. */
    default void arrivedAtQos1(String client, Stamp stamp, int packetId, boolean dup) {}

    /** The client writes PUBACK or PUBCOMP. */
    default void completed(String client, int packetId) {}

    /** PINGRESP has arrived for a PINGREQ that was written then, by {@link System#nanoTime()}. */
    default void answered(String client, long askedNanos) {}
}
