// SPDX-License-Identifier: Apache-2.0
/** One MQTT connection: its client, its keep-alive, its authentication and its end. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.session.connection;

import org.jspecify.annotations.NullMarked;
