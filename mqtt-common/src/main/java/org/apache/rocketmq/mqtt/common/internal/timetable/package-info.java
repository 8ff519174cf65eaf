// SPDX-License-Identifier: Apache-2.0
/** Work that is due at a later time, in the order of its times. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.timetable;

import org.jspecify.annotations.NullMarked;
