// SPDX-License-Identifier: Apache-2.0
/** What AMQP does differently while gateways of an earlier release may be in the cluster. */
@NullMarked
package org.apache.rocketmq.mqtt.amqp.compat;

import org.jspecify.annotations.NullMarked;
