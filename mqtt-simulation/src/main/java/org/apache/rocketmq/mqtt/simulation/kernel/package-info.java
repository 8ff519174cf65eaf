// SPDX-License-Identifier: Apache-2.0
/** Simulated time, machines, processes and threads, and the plans of runs. Nothing here knows of MQTT. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.kernel;

import org.jspecify.annotations.NullMarked;
