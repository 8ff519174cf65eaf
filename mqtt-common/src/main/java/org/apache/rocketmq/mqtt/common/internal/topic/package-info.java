// SPDX-License-Identifier: Apache-2.0
/** The names of topics, filters, queues and properties that have a meaning for the gateway. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.topic;

import org.jspecify.annotations.NullMarked;
