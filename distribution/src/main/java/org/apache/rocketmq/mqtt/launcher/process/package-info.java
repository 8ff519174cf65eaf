// SPDX-License-Identifier: Apache-2.0
/** What every process needs to start and stop: its arguments, folders, name and listeners. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.process;

import org.jspecify.annotations.NullMarked;
