// SPDX-License-Identifier: Apache-2.0
/** Turns seeds into plans, runs them, and reports what they find. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.run;

import org.jspecify.annotations.NullMarked;
