// SPDX-License-Identifier: Apache-2.0
/** Holds messages and packets for clients within the memory budget of the gateway. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.memory;

import org.jspecify.annotations.NullMarked;
