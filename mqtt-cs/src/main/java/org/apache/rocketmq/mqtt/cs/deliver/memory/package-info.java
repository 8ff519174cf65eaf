// SPDX-License-Identifier: Apache-2.0
/** What a delivery remembers from one connection to the next. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import org.jspecify.annotations.NullMarked;
