// SPDX-License-Identifier: Apache-2.0
/** The gateway's client of the metadata: how its parts are connected, and how a request reaches the leader of a partition. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client;

import org.jspecify.annotations.NullMarked;
