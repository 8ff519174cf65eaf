// SPDX-License-Identifier: Apache-2.0
/** Which build of the program runs. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.release;

import org.jspecify.annotations.NullMarked;
