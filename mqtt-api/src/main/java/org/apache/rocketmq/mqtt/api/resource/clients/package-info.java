// SPDX-License-Identifier: Apache-2.0
/** Clients, their sessions and subscriptions, shared groups and queues, and the diagnosis of these. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource.clients;

import org.jspecify.annotations.NullMarked;
