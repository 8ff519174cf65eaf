// SPDX-License-Identifier: Apache-2.0
/** Where messages are stored, in RocketMQ or in the store of a plug-in, and the health of that store. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.storage;

import org.jspecify.annotations.NullMarked;
