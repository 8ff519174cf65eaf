// SPDX-License-Identifier: Apache-2.0
/** Clocks, threads and memory of a process, and how its tasks wait, retry and take turns. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.host;

import org.jspecify.annotations.NullMarked;
