// SPDX-License-Identifier: Apache-2.0
/** Named queues, their bindings, and the rules that choose their messages. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.queue;

import org.jspecify.annotations.NullMarked;
