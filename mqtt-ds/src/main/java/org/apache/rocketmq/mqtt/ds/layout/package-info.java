// SPDX-License-Identifier: Apache-2.0
/** Lets the gateways agree on the brokers in use, and change them without changing the order of messages. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.layout;

import org.jspecify.annotations.NullMarked;
