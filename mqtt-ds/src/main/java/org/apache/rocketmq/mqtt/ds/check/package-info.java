// SPDX-License-Identifier: Apache-2.0
/** Checks whether a RocketMQ cluster is ready for a gateway, and explains the necessary changes. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.check;

import org.jspecify.annotations.NullMarked;
