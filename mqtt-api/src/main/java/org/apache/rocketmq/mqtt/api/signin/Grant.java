// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * What a value of the role claim gives a person.
 *
 * @param tenant the default one stands for the whole cluster
 */
public record Grant(Role role, Tenant tenant) {}
