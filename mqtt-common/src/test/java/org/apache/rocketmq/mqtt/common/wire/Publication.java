// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

/** What a PUBLISH or a will carries. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Publication(String topic, int qos, boolean retain, PacketWriter properties, byte[] payload) {}
