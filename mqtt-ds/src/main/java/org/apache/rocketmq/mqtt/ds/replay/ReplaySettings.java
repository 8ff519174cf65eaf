// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

/**
 * The limits of the replays of a gateway.
 *
 * @param most replays at a time
 * @param messagesPerSecond old messages that all replays together examine
 * @param memory bytes of messages that are read ahead
 */
public record ReplaySettings(int most, int messagesPerSecond, long memory) {}
