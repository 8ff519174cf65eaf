// SPDX-License-Identifier: Apache-2.0
/** Connects a second gateway in memory during the start, so that the first clients do not wait for class loading. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.warmup;

import org.jspecify.annotations.NullMarked;
