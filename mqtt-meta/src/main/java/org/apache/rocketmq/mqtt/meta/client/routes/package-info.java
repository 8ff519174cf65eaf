// SPDX-License-Identifier: Apache-2.0
/** The gateway's copy of the routes, and the polls that keep it current. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.client.routes;

import org.jspecify.annotations.NullMarked;
