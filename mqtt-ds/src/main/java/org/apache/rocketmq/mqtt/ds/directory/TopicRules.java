// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.time.Duration;
import java.util.Set;

/**
 * Which RocketMQ topics a gateway creates.
 *
 * @param queues of a new topic, on each broker
 * @param maxNumbered limit of the topics in one series of names, such as SN0001, SN0002
 * @param unlimited topics that an operator has named, so that no limit applies
 * @param patience half of the time to store a message: so long it may wait for a new topic
 */
public record TopicRules(boolean autoCreate, int queues, int maxNumbered, Set<String> unlimited, Duration patience) {}
