// SPDX-License-Identifier: Apache-2.0
/** Real gateways and a real front in simulated processes, with the models that they need. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.cluster;

import org.jspecify.annotations.NullMarked;
