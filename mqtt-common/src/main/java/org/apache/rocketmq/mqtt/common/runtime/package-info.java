// SPDX-License-Identifier: Apache-2.0
/**
 * Exceptions, scheduling and log limits that all modules use.
 *
 * <p>The API for plug-ins has these types, with their nested types: {@link GatewayException}. All others are internal,
 * and can change with each release.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.runtime;

import org.jspecify.annotations.NullMarked;
