// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers messages of light queues, retained messages and messages of shared groups to an outlet, independent of its
 * protocol: subscriptions, reading, order, in-flight window, retries. {@code SessionDelivery} shows how the parts work
 * together.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.deliver;

import org.jspecify.annotations.NullMarked;
