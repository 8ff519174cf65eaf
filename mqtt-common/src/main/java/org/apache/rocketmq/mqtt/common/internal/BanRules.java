// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** An authenticator that knows the bans of operators. A ban misses a connection that is between two gateways. */
public interface BanRules {
    boolean isBanned(Person person);
}
