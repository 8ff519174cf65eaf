// SPDX-License-Identifier: Apache-2.0
/** The command that checks the configured RocketMQ cluster. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.check;

import org.jspecify.annotations.NullMarked;
