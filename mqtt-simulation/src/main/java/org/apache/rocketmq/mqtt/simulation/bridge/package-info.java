// SPDX-License-Identifier: Apache-2.0
/** The model of the MQTT server at the other end of a bridge, and of the client library that connects to it. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.bridge;

import org.jspecify.annotations.NullMarked;
