// SPDX-License-Identifier: Apache-2.0
/** Gateways, brokers and fronts, and the charts of their figures. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource.system;

import org.jspecify.annotations.NullMarked;
