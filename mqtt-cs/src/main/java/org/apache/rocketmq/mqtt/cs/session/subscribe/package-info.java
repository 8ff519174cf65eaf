// SPDX-License-Identifier: Apache-2.0
/** The subscriptions of one client: SUBSCRIBE, UNSUBSCRIBE, and their resume. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import org.jspecify.annotations.NullMarked;
