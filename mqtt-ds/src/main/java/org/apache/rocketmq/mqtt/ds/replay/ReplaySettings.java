// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

/**
 * The limits of the replays of a gateway.
 *
 * @param most replays at a time
 * @param messagesPerSecond old messages that all replays together examine
 * @param sharePercent of the time in which they do so while the gateway has live messages
 * @param memory has no effect: replays share the gateway's memory budget
 */
public record ReplaySettings(int most, int messagesPerSecond, int sharePercent, long memory) {}
