// SPDX-License-Identifier: Apache-2.0
/** What the modules offer each other beside the stores and nodes in {@code common.port}. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.port;

import org.jspecify.annotations.NullMarked;
