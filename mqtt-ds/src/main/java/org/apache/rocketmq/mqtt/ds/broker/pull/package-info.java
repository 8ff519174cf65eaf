// SPDX-License-Identifier: Apache-2.0
/** Ways to read consume queues that take several requests. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.pull;

import org.jspecify.annotations.NullMarked;
