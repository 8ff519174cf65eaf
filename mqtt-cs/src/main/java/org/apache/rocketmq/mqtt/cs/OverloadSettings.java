// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;

/**
 * Thresholds above which a node counts as overloaded and slows publishers. 0 switches a threshold off.
 *
 * @param directMemoryPercent buffer memory in use, in percent of the JVM's direct memory
 * @param heapPercent heap in use after a garbage collection, in percent of the largest heap
 * @param storeLatency time that the brokers take to acknowledge a message
 * @param longestPause longest pause between two packets of a slowed publisher
 */
public record OverloadSettings(
        int directMemoryPercent, int heapPercent, Duration loopLag, Duration storeLatency, Duration longestPause) {}
