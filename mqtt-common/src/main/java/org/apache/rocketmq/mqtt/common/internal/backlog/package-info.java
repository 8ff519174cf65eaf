// SPDX-License-Identifier: Apache-2.0
/** Counting and limiting the messages that a session or a queue has not read. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.backlog;

import org.jspecify.annotations.NullMarked;
