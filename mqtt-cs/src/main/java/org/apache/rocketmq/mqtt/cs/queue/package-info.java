// SPDX-License-Identifier: Apache-2.0
/**
 * The named queues of AMQP. A queue is a group of {@code cs.group}. Its session reads the light queues of all its bindings.
 * This package adds that session, the requests and consumers of a queue, its limits and its dead letters.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.queue;

import org.jspecify.annotations.NullMarked;
