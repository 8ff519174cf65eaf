// SPDX-License-Identifier: Apache-2.0
/** The faults of a run: how a seed chooses them, what they do to a cluster, and their record for the checks. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.faults;

import org.jspecify.annotations.NullMarked;
