// SPDX-License-Identifier: Apache-2.0
/** What sessions do differently beside gateways of earlier releases, or with the stores of plug-ins. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.compat;

import org.jspecify.annotations.NullMarked;
