// SPDX-License-Identifier: Apache-2.0
/** Log positions and generations, and how the log of a new master is compared with the known one. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.log;

import org.jspecify.annotations.NullMarked;
