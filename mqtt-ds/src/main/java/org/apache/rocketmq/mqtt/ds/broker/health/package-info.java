// SPDX-License-Identifier: Apache-2.0
/** Whether a server is slow or has failed, and what it supports. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.health;

import org.jspecify.annotations.NullMarked;
