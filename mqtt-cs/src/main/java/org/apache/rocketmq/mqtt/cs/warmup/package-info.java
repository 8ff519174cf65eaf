// SPDX-License-Identifier: Apache-2.0
/** A client that exercises the MQTT server, so that the JVM loads and compiles its code. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.warmup;

import org.jspecify.annotations.NullMarked;
