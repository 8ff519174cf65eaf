// SPDX-License-Identifier: Apache-2.0
/** Stores messages in RocketMQ and its light queues, in the order of each publisher. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.send;

import org.jspecify.annotations.NullMarked;
