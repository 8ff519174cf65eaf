// SPDX-License-Identifier: Apache-2.0
/**
 * Forwards: each has a stored session, as a shared group has, and one gateway gives its messages to an HTTP receiver. The
 * light queues keep the order of each publisher, and the messages while the receiver is down.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.forward;

import org.jspecify.annotations.NullMarked;
