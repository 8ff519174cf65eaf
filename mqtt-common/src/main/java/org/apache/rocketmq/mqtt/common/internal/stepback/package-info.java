// SPDX-License-Identifier: Apache-2.0
/** A gateway that does not reach a broker gives its work to gateways that do. See ADR 052. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.stepback;

import org.jspecify.annotations.NullMarked;
