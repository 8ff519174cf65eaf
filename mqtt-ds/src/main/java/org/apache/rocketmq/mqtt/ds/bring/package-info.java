// SPDX-License-Identifier: Apache-2.0
/** An operator opens and closes RocketMQ topics, and brings the messages into them that the default topic has stored. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.bring;

import org.jspecify.annotations.NullMarked;
