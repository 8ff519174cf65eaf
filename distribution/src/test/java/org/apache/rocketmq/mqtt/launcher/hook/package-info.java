// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.apache.rocketmq.mqtt.launcher.hook;

import org.jspecify.annotations.NullMarked;
