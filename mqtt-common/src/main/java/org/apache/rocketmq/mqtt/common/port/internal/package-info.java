// SPDX-License-Identifier: Apache-2.0
/** Values that the internal ports name. */
@NullMarked
package org.apache.rocketmq.mqtt.common.port.internal;

import org.jspecify.annotations.NullMarked;
