// SPDX-License-Identifier: Apache-2.0
/** Adapters that complete the stores of plug-ins, so that a gateway works with complete ports. Not for plug-ins. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.compat;

import org.jspecify.annotations.NullMarked;
