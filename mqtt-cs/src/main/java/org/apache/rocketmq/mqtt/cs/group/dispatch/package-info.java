// SPDX-License-Identifier: Apache-2.0
/** The members of a group, the messages that wait for them, and the choice of a member. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.group.dispatch;

import org.jspecify.annotations.NullMarked;
