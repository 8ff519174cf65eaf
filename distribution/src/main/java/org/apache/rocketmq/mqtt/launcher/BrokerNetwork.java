// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import org.apache.rocketmq.mqtt.ds.internal.Network;

/** The loops and sockets for RocketMQ, as a bean. Those for clients and peers have a type of the same name. */
public record BrokerNetwork(Network sockets) {
    static BrokerNetwork system() {
        return new BrokerNetwork(Network.system());
    }
}
