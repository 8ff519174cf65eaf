// SPDX-License-Identifier: Apache-2.0
/**
 * Shared subscriptions. A group of clients has a stored session of its own, which one gateway at a time reads like that of a
 * connected client. What this session receives is dispatched to the group's members on all gateways.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.group;

import org.jspecify.annotations.NullMarked;
