// SPDX-License-Identifier: Apache-2.0
/** The protocol between fronts and gateways (ADR 031), and its gateway side. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.link;

import org.jspecify.annotations.NullMarked;
