// SPDX-License-Identifier: Apache-2.0
/** The ordered keys and values under the tables, and RocksDB, which keeps them. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.state.storage;

import org.jspecify.annotations.NullMarked;
