// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;

/** An authenticator that knows the bans of operators. A ban misses a connection that is between two gateways. */
public interface BanRules {

    static BanRules of(Authenticator any) {
        return any instanceof BanRules own ? own : person -> false;
    }

    boolean isBanned(Person person);
}
