// SPDX-License-Identifier: Apache-2.0
/** The time of a cluster, which one wrong system clock does not change. Gateways and members each keep it. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.clock;

import org.jspecify.annotations.NullMarked;
