// SPDX-License-Identifier: Apache-2.0
/** The front: holds the sockets of clients and passes their bytes to gateways (ADR 031). */
@NullMarked
package org.apache.rocketmq.mqtt.cs.front;

import org.jspecify.annotations.NullMarked;
