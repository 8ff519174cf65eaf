// SPDX-License-Identifier: Apache-2.0
/** Sessions and the other ports over several Raft groups, and the moves of data between the groups. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client.partitions;

import org.jspecify.annotations.NullMarked;
