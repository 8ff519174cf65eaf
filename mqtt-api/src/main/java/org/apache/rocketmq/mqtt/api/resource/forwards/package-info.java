// SPDX-License-Identifier: Apache-2.0
/** Forwards to HTTP endpoints, and bridges to other MQTT servers. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource.forwards;

import org.jspecify.annotations.NullMarked;
