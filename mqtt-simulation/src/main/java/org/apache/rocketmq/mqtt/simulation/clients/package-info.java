// SPDX-License-Identifier: Apache-2.0
/** Devices and services that use the simulated cluster, and the steps that they take. All run on one simulated loop. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.clients;

import org.jspecify.annotations.NullMarked;
