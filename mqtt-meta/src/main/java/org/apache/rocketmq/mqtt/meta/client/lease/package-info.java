// SPDX-License-Identifier: Apache-2.0
/** The gateway's lease, name and duties, and the commands that it sends under the lease. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client.lease;

import org.jspecify.annotations.NullMarked;
