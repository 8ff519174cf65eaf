// SPDX-License-Identifier: Apache-2.0
/** Sending the messages of forwards and events to other servers, in order and with retries. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.forward;

import org.jspecify.annotations.NullMarked;
