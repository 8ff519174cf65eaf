// SPDX-License-Identifier: Apache-2.0
/** Connects the HTTP server to the configuration, and describes the other modules on its pages. */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.admin;

import org.jspecify.annotations.NullMarked;
