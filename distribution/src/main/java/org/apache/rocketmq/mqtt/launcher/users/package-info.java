// SPDX-License-Identifier: Apache-2.0
/** The file of users, and the changes of passwords in it. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.users;

import org.jspecify.annotations.NullMarked;
