// SPDX-License-Identifier: Apache-2.0
/** Calls the HTTP services that the configuration names. */
@NullMarked
package org.apache.rocketmq.mqtt.common.http;

import org.jspecify.annotations.NullMarked;
