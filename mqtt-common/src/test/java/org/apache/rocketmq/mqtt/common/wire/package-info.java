// SPDX-License-Identifier: Apache-2.0
/**
 * The MQTT client of tests, benchmarks and the simulation: its packets, its session state and a plain socket. It shares
 * no code with the gateway, whose mistakes it would repeat.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.wire;

import org.jspecify.annotations.NullMarked;
