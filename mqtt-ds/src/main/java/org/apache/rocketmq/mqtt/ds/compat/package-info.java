// SPDX-License-Identifier: Apache-2.0
/** What only gateways of earlier releases and {@code compatibleWith} need. Only {@code DataServer} uses this package. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.compat;

import org.jspecify.annotations.NullMarked;
