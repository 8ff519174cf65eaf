// SPDX-License-Identifier: Apache-2.0
/** What the modules offer each other beyond the ports of plug-ins. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.port;

import org.jspecify.annotations.NullMarked;
