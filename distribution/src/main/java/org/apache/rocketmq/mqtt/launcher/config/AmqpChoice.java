// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.Listener;

/**
 * Where and how the gateway serves AMQP.
 *
 * @param listeners empty: AMQP is off
 * @param isOptional the listener is the default of a trial, so a port in use does not fail the start
 */
public record AmqpChoice(List<Listener> listeners, boolean isOptional, int maxQueues, Duration consumerTimeout) {}
