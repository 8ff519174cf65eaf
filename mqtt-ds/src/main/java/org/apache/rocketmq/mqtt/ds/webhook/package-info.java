// SPDX-License-Identifier: Apache-2.0
/** Sends events of clients, and the messages of forwards, to HTTP servers. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.webhook;

import org.jspecify.annotations.NullMarked;
