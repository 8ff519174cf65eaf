// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Controls whether the gateway reads from a client. While there is a {@link HoldReason}, no packet is handed on and the
 * socket is not read. Bytes that were already read stay undecoded: at most those of one read. Event loop only.
 */
public interface InboundFlow {

    /** Why the gateway does not read from the client. */
    enum HoldReason {
        /** The CONNECT is not answered yet. */
        CONNECTING,
        /** The connection moves between gateways. */
        MOVING,
        /** Too many requests of the client are unanswered. */
        UNANSWERED,
        /** Too many bytes from all clients of the event loop wait to be stored. */
        LOOP_FULL,
        /** The client has begun a large packet, and those of others have the memory. */
        UPLOADS,
        /** The next packet is a PUBLISH, and waits for its {@linkplain PublishTurns turn}. */
        TURN,
        /** The client exceeds its publish rate. */
        RATE,
        /** The node is overloaded and the client publishes. */
        OVERLOAD,
        /** The same, but only the socket waits: packets that were read already are handed on. */
        OVERLOAD_OF_SOCKET,
        /** The client does not read the gateway's answers. */
        UNREAD,
        /** The connection is closing. */
        CLOSING
    }

    void hold(HoldReason reason);

    void release(HoldReason reason);

    /** From now on only {@link HoldReason#CLOSING} stops reading. The next handler must drop what it has no room for. */
    void ignoreHolds();

    boolean isHeldFor(HoldReason reason);

    /** Whether the input has ended with an error of the socket, and not because the client closed it. */
    default boolean isBroken() {
        return false;
    }

    /** Whether the gateway has paused reading for its own reasons, so that it does not notice the client's packets. */
    default boolean isThrottled() {
        return isHeldFor(HoldReason.UNANSWERED)
                || isHeldFor(HoldReason.LOOP_FULL)
                || isHeldFor(HoldReason.UPLOADS)
                || isHeldFor(HoldReason.TURN)
                || isHeldFor(HoldReason.RATE)
                || isHeldFor(HoldReason.MOVING)
                || isHeldFor(HoldReason.OVERLOAD)
                || isHeldFor(HoldReason.OVERLOAD_OF_SOCKET);
    }

    /** From now on, each message waits for its turn. */
    default void waitFor(PublishTurns turns) {}

    /** From now on, the topics and filters of packets are names in this tenant. */
    default void enter(Tenant tenant) {}

    /** Lets an MQTT 5.0 client set aliases only for topics up to this length, since each stays in memory. */
    default void limitAliases(int maxTopicLength) {}
}
