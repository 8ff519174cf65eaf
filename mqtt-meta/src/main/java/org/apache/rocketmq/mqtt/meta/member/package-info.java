// SPDX-License-Identifier: Apache-2.0
/** A member of the partition: applies log entries to the state, takes snapshots, and expires nodes and sessions. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.member;

import org.jspecify.annotations.NullMarked;
