// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

/**
 * Limits on the names that a client uses and on its publish rate.
 *
 * @param maxTopicLength longest topic name or topic filter, in UTF-8 bytes
 * @param maxTopicLevels most levels in a topic name or topic filter
 * @param maxClientIdLength longest client identifier, in UTF-8 bytes; at least 23 (section 3.1.3.1)
 * @param maxPublishesPerSecond average number of messages from one client; 0: unlimited
 * @param maxPublishBytesPerSecond average number of bytes (topic and payload) from one client; 0: unlimited
 */
public record ClientLimits(
        int maxTopicLength,
        int maxTopicLevels,
        int maxClientIdLength,
        int maxPublishesPerSecond,
        int maxPublishBytesPerSecond) {}
