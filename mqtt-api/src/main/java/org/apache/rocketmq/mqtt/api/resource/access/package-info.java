// SPDX-License-Identifier: Apache-2.0
/** Users, operators, rules, bans, tenants and quotas, and the audit of their changes. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource.access;

import org.jspecify.annotations.NullMarked;
