// SPDX-License-Identifier: Apache-2.0
/** A gateway that does not reach a broker, or has lost its lease, gives its work to the other gateways. See ADR 052. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.stepback;

import org.jspecify.annotations.NullMarked;
