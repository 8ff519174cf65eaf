// SPDX-License-Identifier: Apache-2.0
/** Keeps the messages of many light queues in a few buckets, where brokers have no room for all of them. See ADR 025. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.bucket;

import org.jspecify.annotations.NullMarked;
