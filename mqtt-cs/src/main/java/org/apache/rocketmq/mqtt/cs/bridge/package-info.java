// SPDX-License-Identifier: Apache-2.0
/**
 * Bridges: forwards whose receiver is another MQTT server, and which also store the messages that they subscribe to
 * there. Only the classes named {@code HiveMq…} know the client library.
 */
@NullMarked
package org.apache.rocketmq.mqtt.cs.bridge;

import org.jspecify.annotations.NullMarked;
