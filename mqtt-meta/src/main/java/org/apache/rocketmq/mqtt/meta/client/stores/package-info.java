// SPDX-License-Identifier: Apache-2.0
/** The ports that one partition serves: routes, wills, retained messages, users, quotas and timetables. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client.stores;

import org.jspecify.annotations.NullMarked;
