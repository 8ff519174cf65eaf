// SPDX-License-Identifier: Apache-2.0
/** What is known about the queues of brokers: their number, their lag, and the offsets of own messages. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.queue;

import org.jspecify.annotations.NullMarked;
