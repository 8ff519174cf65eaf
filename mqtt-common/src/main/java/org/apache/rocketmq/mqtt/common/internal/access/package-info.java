// SPDX-License-Identifier: Apache-2.0
/** Users, rules, tenants and quotas, and the copy of them that each gateway keeps. */
@NullMarked
package org.apache.rocketmq.mqtt.common.internal.access;

import org.jspecify.annotations.NullMarked;
