// SPDX-License-Identifier: Apache-2.0
/** Positions in queues, and the messages that were read or sent ahead of them. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.deliver.position;

import org.jspecify.annotations.NullMarked;
