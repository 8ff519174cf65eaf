// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

/**
 * What the client ID of a publisher means to RocketMQ's consumers. It means nothing in a compaction topic.
 *
 * @param choosesQueue whether it chooses the consume queue in place of the MQTT topic, and is the message group
 * @param isKey whether brokers index the message under it
 */
public record ClientIdUse(boolean choosesQueue, boolean isKey) {

    public static final ClientIdUse NONE = new ClientIdUse(false, false);
}
