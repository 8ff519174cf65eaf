// SPDX-License-Identifier: Apache-2.0
/** The light queues of the embedded broker, in RocksDB. ADR 026 says why RocketMQ's own store for that is not used. */
@NullMarked
package org.apache.rocketmq.mqtt.embedded.queue;

import org.jspecify.annotations.NullMarked;
