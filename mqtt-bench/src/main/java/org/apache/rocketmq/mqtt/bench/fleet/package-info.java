// SPDX-License-Identifier: Apache-2.0
/** A simulated fleet of slow devices on bad links, its backend and its checkers. */
@NullMarked
package org.apache.rocketmq.mqtt.bench.fleet;

import org.jspecify.annotations.NullMarked;
