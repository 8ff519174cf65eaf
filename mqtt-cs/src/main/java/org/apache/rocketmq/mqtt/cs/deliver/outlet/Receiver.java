// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import org.apache.rocketmq.mqtt.common.model.ClientId;

/**
 * The receiver behind an {@link Outlet}, and the rules of its protocol.
 *
 * @param window most messages of QoS 1 and 2 that it has not acknowledged, 1..65535
 * @param repeatsOnSameConnection whether a message that is not acknowledged in time is sent again
 * @param limitsResends whether the window also limits the messages that a resumed session sends again
 * @param mergesOverlaps whether one copy of a message serves all matching subscriptions
 * @param isClient false for a shared group: its messages are counted and traced when its members get them
 * @param acknowledgesAll whether each message is sent with QoS 1, so that those of QoS 0 are kept too
 */
public record Receiver(
        ClientId id,
        int window,
        boolean repeatsOnSameConnection,
        boolean limitsResends,
        boolean mergesOverlaps,
        boolean isClient,
        boolean acknowledgesAll) {

    /** A receiver that gets the QoS which MQTT demands. */
    public Receiver(
            ClientId id,
            int window,
            boolean repeatsOnSameConnection,
            boolean limitsResends,
            boolean mergesOverlaps,
            boolean isClient) {
        this(id, window, repeatsOnSameConnection, limitsResends, mergesOverlaps, isClient, false);
    }

    public static Receiver ofNamedQueue(ClientId id, int window) {
        return new Receiver(id, window, false, true, true, false, true);
    }
}
