// SPDX-License-Identifier: Apache-2.0
/** Connections to brokers and name servers, and the formats of their requests and responses. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import org.jspecify.annotations.NullMarked;
