// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

/** A packet of a message with QoS 1 or 2 to a device, at the time when the device read or wrote it. */
public record FlowPacket(Type type, int packetId, long at) {
    public enum Type {
        PUBLISH_1,
        PUBACK,
        PUBLISH_2,
        PUBREC,
        PUBREL,
        PUBCOMP
    }
}
