// SPDX-License-Identifier: Apache-2.0
/** Sessions and the other ports over several partitions, and the moves of data between the partitions. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client.partitions;

import org.jspecify.annotations.NullMarked;
