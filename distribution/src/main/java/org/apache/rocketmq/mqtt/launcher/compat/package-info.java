// SPDX-License-Identifier: Apache-2.0
/** Completes the beans of extensions, so that the other modules need not know of them. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.compat;

import org.jspecify.annotations.NullMarked;
