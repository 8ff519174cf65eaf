// SPDX-License-Identifier: Apache-2.0
/**
 * A model of RocketMQ 4.9 and 5 that speaks the remoting protocol. It has no access control, DLedger, delay levels,
 * quota of light queues or expiry of messages.
 */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import org.jspecify.annotations.NullMarked;
